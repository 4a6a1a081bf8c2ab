package score

import "paxbank/client/judge/result"

// The codes of the reasons. The table in reasons.go says what each means.
const (
	NoAnswer               Reason = "no-answer"
	TimeLimit              Reason = "time-limit"
	EndedEarly             Reason = "ended-early"
	WaitLimit              Reason = "wait-limit"
	OpenStart                     = Reason(result.OpenStart)
	LeaderStopNotShown            = Reason(result.LeaderStopNotShown)
	NotStarted             Reason = "not-started"
	DescriptionFails       Reason = "description-fails"
	MissedDeadline         Reason = "deadline"
	BalancesMissing               = Reason(result.BalancesMissing)
	AnswersMissing                = Reason(result.AnswersMissing)
	UnprovenPattern        Reason = "unproven-pattern"
	HeldUp                 Reason = "held-up"
	Unconfirmed            Reason = "unconfirmed"
	GeneratedTestUndecided Reason = "generated-test-undecided"
	LocalExecution                = Reason(result.LocalExecution)
	SearchLimit                   = Reason(result.SearchLimit)
	OpenEvidence                  = Reason(result.OpenEvidence)
	NeedsNodes             Reason = "needs-nodes"
	GeneratedTestsNotRun   Reason = "generated-tests-not-run"
	NotTested              Reason = "not-tested"
	NoTimeLeft             Reason = "no-time-left"

	FieldMissing     Reason = "field-missing"
	NoMajority       Reason = "no-majority"
	NoTransfer       Reason = "no-transfer"
	SpeedRows               = Reason(result.SpeedRows)
	SpeedNotMeasured Reason = "speed-not-measured"
	Undelayed        Reason = "not-delayed"
	UndecidedGoal    Reason = "goal-undecided"

	DefaultSize    Reason = "default-size"
	DefaultMemory  Reason = "default-memory"
	SandboxLimit   Reason = "sandbox-limit"
	SlowBuild      Reason = "slow-build"
	FullDisk       Reason = "full-disk"
	FilledDisk     Reason = "filled-disk"
	OutOfMemory    Reason = "out-of-memory"
	OtherVersion   Reason = "other-version"
	DeniedCall     Reason = "denied-call"
	FilesBeside    Reason = "files-beside"
	NotFetched     Reason = "not-fetched"
	DownloadFailed Reason = "download-failed"
	GraderFailed   Reason = "grader-failed"

	EndedOnTestSet Reason = "ended-on-test-set"
	OddTestSet     Reason = "odd-test-set"

	BadArchive       Reason = "bad-archive"
	OnlyALink        Reason = "only-a-link"
	UnclearRoot      Reason = "unclear-root"
	NoCommands       Reason = "no-commands"
	BadManifest      Reason = "bad-manifest"
	BadDescription   Reason = "bad-description"
	MisfitBuild      Reason = "build-misfit"
	BadCommand       Reason = "bad-command"
	MissingTool      Reason = "missing-tool"
	OldCompiler      Reason = "old-compiler"
	OtherShell       Reason = "needs-bash"
	OtherSystem      Reason = "other-system"
	AbsentModule     Reason = "absent-module"
	MissingModule    Reason = "import-not-found"
	CompileError     Reason = "compile-error"
	UnexplainedBuild Reason = "build-failed"

	ProgramEnded    Reason = "program-ended"
	OtherForm       Reason = "other-form"
	ReferenceNode   Reason = "reference-server"
	NotSearched     Reason = "reference-not-searched"
	LimitCostPoints Reason = "limit-cost-points"
)
