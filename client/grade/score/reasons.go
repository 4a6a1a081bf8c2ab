package score

const (
	supplyDescription = "describe its console with `paxbank describe NAME --suite SUITE`"
	describeAgain     = "Read its report. Then " + supplyDescription + ", or set a score in `overrides`."
	decideByHand      = "Its report has the balances. Decide these sets from them, and set its score in `overrides`."
	gradeAgain        = "Read its report. Then grade it with --again on an idle machine, or set a score in `overrides`."
	raiseTimeLimit    = "Raise the section's `limit` or the suite's `limits.submission`, and grade again. " +
		"If it only waits, " + supplyDescription + "."
)

// Reasons is the table of all reasons. The scores, the screen, the class page and docs/reference/reasons.md come from it.
var Reasons = []Meaning{
	// A set has no verdict.
	{
		Reason: NoAnswer, Party: OfProgram, Effect: LostOnNodes,
		Cause: "its nodes did not answer, or not in time",
		Next:  gradeAgain,
	},
	{
		Reason: TimeLimit, Party: OfProgram, Effect: LostOnNodes,
		Cause: "it reached the time limit",
		Next:  raiseTimeLimit,
	},
	{
		Reason: EndedEarly, Party: OfProgram, Effect: LostOnNodes,
		Cause: "it ended before its last set",
		Next: "Read its report. If it met one of the suite's `limits`, raise that and grade again; or set a score " +
			"in `overrides`.",
	},
	{
		Reason: WaitLimit, Party: OfProgram, Effect: LostOnNodes,
		Cause: "it hangs or is very slow",
		Next: "Read what it printed last. To give it more time, raise `deadline` in its console description and " +
			"grade again. To count these sets as failed for all that wait, add `all-waiting: {score: certain, " +
			"reason: WHY}` to `overrides`.",
	},
	{
		Reason: OpenStart, Party: OfProgram, Effect: LostOnNodes,
		Cause: "an earlier set left its balances open",
		Next:  decideByHand,
	},
	{
		Reason: LeaderStopNotShown, Party: OfProgram, Effect: LostOnNodes,
		Cause: "it does not show that `LF` stopped its leader",
		Next: "Read its code. If it has elections, " + supplyDescription + ", so that its views are read. To count these sets " +
			"as lost, add `all-leader-stop-not-shown: {score: certain, reason: WHY}` to `overrides`. " +
			"To accept an `LF` that nothing shows, write `unjudged_leader_stops: pass` in the suite.",
	},
	{
		Reason: NotStarted, Party: OfDescription, Effect: LostOnNodes, Remedy: Describe,
		Cause: "it stopped, or did not start",
		Next:  "If it refuses the test set, mend that file. " + describeAgain,
	},
	{
		Reason: DescriptionFails, Party: OfDescription, Effect: Waits, Remedy: Describe,
		Cause: "it does not work with its description",
		Next:  describeAgain,
	},
	{
		Reason: MissedDeadline, Party: OfDescription, Effect: Waits,
		Cause: "it outlasted `deadline`",
		Next:  "It may only be slow. Raise `deadline` in its console description, and grade again.",
	},
	{
		Reason: BalancesMissing, Party: OfDescription, Effect: Waits, Remedy: Describe,
		Cause: "not all of its balances were found",
		Next:  describeAgain,
	},
	{
		Reason: AnswersMissing, Party: OfDescription, Effect: Waits, Remedy: Describe,
		Cause: "not all of its answers were found",
		Next:  describeAgain,
	},
	{
		Reason: UnprovenPattern, Party: OfDescription, Effect: Waits, Remedy: Describe,
		Cause: "it printed a line that may be a wrong balance",
		Next:  "Run `paxbank describe NAME --suite SUITE`: it asks whether that line shows a balance.",
	},
	{
		Reason: HeldUp, Party: OfMachine, Effect: Waits,
		Cause: "other programs held it up",
		Next:  gradeAgain,
	},
	{
		Reason: Unconfirmed, Party: OfMachine, Effect: Waits,
		Cause: "it was killed, and a repeat had no verdict",
		Next:  gradeAgain,
	},
	{
		Reason: GeneratedTestUndecided, Party: OfMachine, Effect: Waits,
		Cause: "a generated test has no verdict",
		Next:  "Read its report. Then grade it with --again, or set a score in `overrides`.",
	},
	{
		Reason: LocalExecution, Party: OfPaxbank, Effect: Waits, OwnLine: true,
		Cause: "paxbank cannot judge local execution",
		Next:  decideByHand,
	},
	{
		Reason: SearchLimit, Party: OfPaxbank, Effect: Waits, OwnLine: true,
		Cause: "paxbank's search reached its limit",
		Next:  decideByHand,
	},
	{
		Reason: OpenEvidence, Party: OfPaxbank, Effect: Waits, OwnLine: true,
		Cause: "its balances allow no verdict",
		Next:  "Its report says what is open. Decide that from the output, and set a score in `overrides`.",
	},
	{
		Reason: NeedsNodes, Party: OfPaxbank, Effect: Waits, OwnLine: true,
		Cause: "a console cannot run mid-flight faults",
		Next:  "Take these sets out of the section, or set a score in `overrides`.",
	},
	{
		Reason: GeneratedTestsNotRun, Party: OfPaxbank, Effect: Waits, OwnLine: true,
		Cause: "the generated tests cannot run on it",
		Next:  "Read its report. Then test its faults by hand, and set a score in `overrides`.",
	},
	{
		Reason: NotTested, Party: OfPaxbank, Effect: Waits, OwnLine: true, Remedy: Describe,
		Cause: "paxbank has not tested it",
		Next:  describeAgain,
	},
	{
		Reason: NoTimeLeft, Party: OfPaxbank, Effect: Waits, OwnLine: true,
		Cause: "the time limit kept sets from running",
		Next:  raiseTimeLimit,
	},

	// Points rest on something that was not judged.
	{
		Reason: FieldMissing, Party: OfDescription, Effect: WaitsIfEarned, Remedy: Describe,
		Cause: "its description lacks a field",
		Next: "Its note names the field. To have these sets judged, " + supplyDescription + ", and check that the result " +
			"has that field. To count them as lost, add `all-field-missing: {score: certain, reason: WHY}` to `overrides`. " +
			"If the field is `read` or `view`, the suite can do without it: write `unjudged_reads: pass` or `unjudged_leader_stops: pass`.",
	},
	{
		Reason: NoMajority, Party: OfProgram, Effect: WaitsIfEarned, OwnLine: true,
		Cause: "it commits without a majority",
		Next: "Read its code, and what it printed without a majority, which the class page quotes. Then set its score in " +
			"`overrides`, or decide all of these with a line such as `all-no-majority: {score: 0, reason: WHY}`.",
	},
	{
		Reason: NoTransfer, Party: OfProgram, Effect: WaitsIfEarned, OwnLine: true,
		Cause: "it changed no balance in any set",
		Next: "Add a set in which a balance has to change, and grade again. Or read its output, and add " +
			"`all-no-transfer: {score: 0, reason: WHY}` to `overrides`. With `score: certain`, the points of its runs count.",
	},
	{
		Reason: SpeedRows, Party: OfStaff, Effect: Waits, OwnLine: true,
		Cause: "expected rows give points for a speed that was not measured",
		Next: "Take these rows out of the expected file; `performance` in the suite also measures consoles. To " +
			"count their points as lost, add `all-speed-rows: {score: certain, reason: WHY}` to `overrides`.",
	},
	{
		Reason: SpeedNotMeasured, Party: OfPaxbank, Effect: Waits, OwnLine: true,
		Cause: "its speed could not be measured",
		Next: "Read its report, and try `paxbank bench --console` on it. Then " + supplyDescription +
			", or set a score in `overrides`.",
	},
	{
		Reason: Undelayed, Party: OfPaxbank, Effect: Waits, OwnLine: true,
		Cause: "its messages could not be delayed",
		Next:  "Read its report. Then take `delay` out of the course and grade again, or set a score in `overrides`.",
	},
	{
		Reason: UndecidedGoal, Party: OfStaff, Effect: Waits,
		Cause: "a speed goal could not be decided",
		Next: "Read its report. Then change the goal or its test set and grade again, or set a score in " +
			"`overrides`.",
	},

	// A limit that the suite does not name has stopped it, or the machine lacked something.
	{
		Reason: DefaultSize, Party: OfPaxbank, Effect: Waits, OwnLine: true,
		Cause: "it exceeds the default size of a submission",
		Next: "Raise the suite's `limits.bytes` or `limits.files`, and grade again. A limit that the suite names " +
			"gives 0.",
	},
	{
		Reason: DefaultMemory, Party: OfPaxbank, Effect: WaitsIfLost, OwnLine: true,
		Cause: "it exceeded the default memory",
		Next: "Set the suite's `limits.memory` to what a node, or a console with all its servers, may use. Then " +
			"grade again.",
	},
	{
		Reason: SandboxLimit, Party: OfPaxbank, Effect: WaitsIfLost, OwnLine: true,
		Cause: "it exceeded a limit of the sandbox",
		Next: "Its note names the limit. To count what it lost as lost, add `all-sandbox-limit: {score: certain, " +
			"reason: WHY}` to `overrides`.",
	},
	{
		Reason: SlowBuild, Party: OfStaff, Effect: Waits,
		Cause: "its build ran out of time",
		Next:  "Raise the suite's `limits.build`, and grade again.",
	},
	{
		Reason: FullDisk, Party: OfMachine, Effect: WaitsIfLost,
		Cause: "the disk was full",
		Next:  "Make room in the directory for temporary files, or set TMPDIR. Then grade again.",
	},
	{
		Reason: FilledDisk, Party: OfMachine, Effect: WaitsIfLost, OwnLine: true,
		Cause: "it filled the disk",
		Next: "If the disk is too small for a right solution, set TMPDIR and grade it with --again. If not, add " +
			"`all-filled-disk: {score: certain, reason: WHY}` to `overrides`.",
	},
	{
		Reason: OutOfMemory, Party: OfMachine, Effect: WaitsIfLost, OwnLine: true,
		Cause: "the machine ran out of memory, and killed it",
		Next:  "Grade it with --again and fewer --jobs, or on a larger machine.",
	},
	{
		Reason: OtherVersion, Party: OfMachine, Effect: WaitsIfLost,
		Cause: "the sandbox has another compiler version than the suite or your shell",
		Next: "`paxbank grade --check` lists the versions. Install the right one where every user can read it, or " +
			"correct the suite's `versions`. Then grade again.",
	},
	{
		Reason: DeniedCall, Party: OfPaxbank, Effect: WaitsIfLost,
		Cause: "the sandbox does not allow a system call",
		Next: "Only its output says so. Look for that call in its source, then see docs/reference/sandbox.md; or " +
			"set a score in `overrides`.",
	},
	{
		Reason: FilesBeside, Party: OfMachine, Effect: WaitsIfLost,
		Cause: "it uses files beside its source folder",
		Next: "Only bubblewrap can give it these. Grade it on a machine that has that, or set a score in " +
			"`overrides`.",
	},
	{
		Reason: NotFetched, Party: OfStaff, Effect: WaitsIfLost,
		Cause: "a dependency is missing",
		Next:  "Grade again with --fetch, which lets builds download.",
	},
	{
		Reason: DownloadFailed, Party: OfMachine, Effect: WaitsIfLost,
		Cause: "a dependency could not be downloaded",
		Next:  "fetch.log names the cause for each file, and what mends it. Then grade again with --fetch.",
	},
	{
		Reason: GraderFailed, Party: OfPaxbank, Effect: WaitsIfLost,
		Cause: "the grader failed",
		Next:  "Remove the cause and grade again.",
	},

	// A console may have been unable to read the test set.
	{
		Reason: EndedOnTestSet, Party: OfStaff, Effect: WaitsIfLost,
		Cause: "it ended on the test set before it showed a balance",
		Next: "Read its last words in its report. If it cannot read the file, mend that and grade again. Otherwise " +
			"check its description, or set a score in `overrides`.",
	},
	{
		Reason: OddTestSet, Party: OfStaff, Effect: WaitsIfLost, OwnLine: true, Remedy: Describe,
		Cause: "it ended on a test set that it may be unable to read",
		Next:  "If the file is why, mend it and grade again. " + describeAgain,
	},

	// It cannot be read, built or started.
	{
		Reason: BadArchive, Party: OfProgram, Effect: Waits, Remedy: GradeCopy,
		Cause: "its archive cannot be unpacked",
		Next:  "Unpack it into a directory with the submission's name, and grade that.",
	},
	{
		Reason: OnlyALink, Party: OfProgram, Effect: Waits, Remedy: GradeCopy,
		Cause: "it has a link and no files",
		Next:  "Download the project into a directory with the submission's name, and grade that.",
	},
	{
		Reason: UnclearRoot, Party: OfProgram, Effect: Waits, Remedy: GradeCopy,
		Cause: "it is not clear which folder is the project",
		Next:  "Copy the right one to a directory with the submission's name, and grade that.",
	},
	{
		Reason: NoCommands, Party: OfProgram, Effect: Waits, Remedy: DescribeOrCopy,
		Cause: "it is not known how to start it",
		Next:  "Add a file paxbank.yaml to it, or " + supplyDescription + ".",
	},
	{
		Reason: BadManifest, Party: OfProgram, Effect: Waits, Remedy: EditManifest,
		Cause: "its paxbank.yaml has errors",
		Next:  "Correct its paxbank.yaml and grade it again, or set a score in `overrides`.",
	},
	{
		Reason: BadDescription, Party: OfDescription, Effect: Waits, Remedy: Describe,
		Cause: "its console description has errors",
		Next:  "Correct it: " + supplyDescription + ".",
	},
	{
		Reason: MisfitBuild, Party: OfDescription, Effect: Waits, Remedy: Describe,
		Cause: "the build command does not fit its folders",
		Next:  "Correct it: " + supplyDescription + ".",
	},
	{
		Reason: BadCommand, Party: OfStaff, Effect: Waits,
		Cause: "its command is not valid in a shell",
		Next:  "Correct the command in the suite or in its console description, and grade again.",
	},
	{
		Reason: MissingTool, Party: OfMachine, Effect: Waits,
		Cause: "a compiler or tool is missing",
		Next:  "Install it, name it in the suite's `tools` if it is in a home directory, and grade again.",
	},
	{
		Reason: OldCompiler, Party: OfMachine, Effect: Waits,
		Cause: "it needs a newer compiler, or another encoding",
		Next:  "Install the version that it was written for, and grade again.",
	},
	{
		Reason: OtherShell, Party: OfMachine, Effect: Waits, Remedy: GradeCopy,
		Cause: "it needs bash, and sh is not bash here",
		Next:  "Start its script with bash in a copy and grade that, or set a score in `overrides`.",
	},
	{
		Reason: OtherSystem, Party: OfProgram, Effect: Waits, Remedy: GradeCopy,
		Cause: "it depends on the student's machine",
		Next:  "Read its report. Then correct a copy and grade that, or set a score in `overrides`.",
	},
	{
		Reason: AbsentModule, Party: OfProgram, Effect: Waits,
		Cause: "it imports a module that is neither among its files nor in the packages that it asks for",
		Next: "Ask the student for the file or the package's name, add it to a copy and grade that; or set a score " +
			"in `overrides`.",
	},
	{
		Reason: MissingModule, Party: OfProgram, Effect: Waits,
		Cause: "an import was not found",
		Next: "The project may lack its list of dependencies, such as go.mod. If not, install the library or add it" +
			" to the suite's `provide`, and grade again; or set a score.",
	},
	{
		Reason: CompileError, Party: OfProgram, Effect: Waits,
		Cause: "its source does not compile on this machine",
		Next:  "If it is for another version or system, install that and grade again. If not, set a score.",
	},
	{
		Reason: UnexplainedBuild, Party: OfProgram, Effect: Waits,
		Cause: "its build failed",
		Next: "paxbank cannot tell whose fault that is. If this machine lacks something, install it and grade " +
			"again. If not, set a score.",
	},

	// Staff should know of it.
	{
		Reason: ProgramEnded, Party: OfProgram, Effect: Final,
		Cause: "a program ended by itself",
		Next: "If this machine lacks a tool or library, install it and grade again: these submissions then run " +
			"again.",
	},
	{
		Reason: OtherForm, Party: OfStaff, Effect: Final,
		Cause: "its own test file has another form",
		Next:  "Check that the test set has the form that students were given.",
	},
	{
		Reason: ReferenceNode, Party: OfProgram, Effect: Final,
		Cause: "its node is the reference server",
		Next:  "Check that the suite means to provide it. If not, set a score in `overrides`.",
	},
	{
		Reason: NotSearched, Party: OfMachine, Effect: Final,
		Cause: "the search for the reference server did not run",
		Next:  "paxbank could not see which programs these run. Check that none is a copy of the reference server.",
	},
	{
		Reason: LimitCostPoints, Party: OfPaxbank, Effect: Final,
		Cause: "the override `all-waiting` has counted sets as failed that paxbank could not judge",
		Next:  "Its score stays, and is probably too low. " + decideByHand,
	},
}
