package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"paxbank/client/grade/fingerprint"
	"paxbank/client/grade/intake"
	"paxbank/client/grade/suite"
	"paxbank/client/harness"
	"paxbank/client/harness/diff"
	"paxbank/client/harness/regrade"
	"paxbank/client/input/plan"
	"paxbank/client/input/setting"
	"paxbank/client/record"
	"paxbank/internal/testenv"
)

// These tests find the fields of a setting by reflection, so they also cover a field that the table lacks.

// withoutEffect are the fields that cannot change a verdict.
var withoutEffect = []string{"KeepGoing"}

const settingSeeds = 20

// settingField is a field of a setting, or of a struct in it.
type settingField struct{ reflect.StructField }

func settingFields(of reflect.Type, path ...int) (all []settingField) {
	for field := range of.Fields() {
		field.Index = slices.Concat(path, field.Index)
		if field.Type.Kind() == reflect.Struct {
			all = append(all, settingFields(field.Type, field.Index...)...)
		} else {
			all = append(all, settingField{field})
		}
	}
	return all
}

var allSettingFields = settingFields(reflect.TypeFor[setting.Setting]())

func (f settingField) in(s *setting.Setting) reflect.Value {
	return reflect.ValueOf(s).Elem().FieldByIndex(f.Index)
}

// part returns the row of the field in the table.
func (f settingField) part(t *testing.T) setting.Part {
	t.Helper()
	var s setting.Setting
	at := slices.IndexFunc(setting.Parts, func(p setting.Part) bool { return p.Field(&s) == f.in(&s).Addr().Interface() })
	if at < 0 {
		t.Fatalf("the field %s has no row in choice.Parts", f.Name)
	}
	return setting.Parts[at]
}

// draw gives the field a random value that both its flag and a suite take.
func (f settingField) draw(t *testing.T, random *rand.Rand, s *setting.Setting) {
	t.Helper()
	part := f.part(t)
	switch to := f.in(s).Addr().Interface().(type) {
	case **int:
		*to = new(1 + random.IntN(5))
	case **int64:
		*to = new(10 + random.Int64N(1000))
	case **bool:
		*to = new(random.IntN(2) == 0)
	case *bool:
		*to = random.IntN(2) == 0
	case *int:
		*to = int(part.Least + random.Int64N(max(part.Most-part.Least, 5)+1))
	case *time.Duration:
		*to = time.Duration(part.Least + random.Int64N(max(part.Most-part.Least, int64(time.Second))+1))
	case *string:
		*to = fmt.Sprintf("%dms", 1+random.IntN(50))
		if part.Words != nil {
			*to = part.Words[random.IntN(len(part.Words))]
		}
	default:
		t.Fatalf("the field %s has the type %s, of which this test cannot draw a value", f.Name, f.Type)
	}
}

// randomSetting leaves out a third of the parts.
func randomSetting(t *testing.T, random *rand.Rand) setting.Setting {
	s := setting.Setting{Rules: setting.Rules{Deadline: setting.DefaultDeadline}}
	for _, field := range allSettingFields {
		if random.IntN(3) > 0 {
			field.draw(t, random, &s)
		}
	}
	return s
}

// varied returns two settings that differ from s only in a field, and in that from each other.
func (f settingField) varied(t *testing.T, random *rand.Rand, s setting.Setting) (a, b setting.Setting) {
	for a, b = s, s; reflect.DeepEqual(a, b); {
		f.draw(t, random, &a)
		f.draw(t, random, &b)
	}
	return a, b
}

// parseRun returns the flags of a command line, and the test set as they read it.
func parseRun(t *testing.T, args []string) (*runCommand, *plan.Plan) {
	t.Helper()
	var line commandLine
	parser, err := newParser(&line, "paxbank", io.Discard, io.Discard, func() {})
	if err == nil {
		_, err = parser.Parse(args)
	}
	if err != nil {
		t.Fatalf("%v: %v", args, err)
	}
	p, err := line.Run.Read("t.csv")
	if err != nil {
		t.Fatalf("%v: %v", args, err)
	}
	return &line.Run, p
}

// repeated returns what the command that repeats a run with a setting is parsed to.
func repeated(t *testing.T, s setting.Setting) (*runCommand, *plan.Plan) {
	t.Helper()
	bank, flags := plan.Options{Bank: s.Bank, KeepState: s.KeepState}, harnessFlags{runFlags: runFlags{Rules: s.Rules}}
	return parseRun(t, flags.runArgs("t.csv", "", &bank, "")[1:])
}

// stored returns the record of a run that ends before it starts a node.
func stored(t *testing.T, c *runCommand, p *plan.Plan) *record.Run {
	t.Helper()
	o := c.harnessOptions(&cli{}, p, harness.Implementation{})
	o.Dir = t.TempDir()
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := harness.Run(ctx, p, o); err != nil {
		t.Fatal(err)
	}
	run, err := regrade.Load(o.Dir)
	if err != nil {
		t.Fatal(err)
	}
	return run.Run
}

func inFolderWithTestSet(t *testing.T) {
	t.Chdir(t.TempDir())
	testenv.WriteFiles(t, ".", map[string]string{"t.csv": "1,(1),\n"})
}

func TestASettingSurvivesItsCommandAndItsRecord(t *testing.T) {
	testenv.Long(t)
	inFolderWithTestSet(t)
	for seed := range uint64(settingSeeds) {
		s := randomSetting(t, rand.New(rand.NewPCG(seed, 0)))
		c, p := repeated(t, s)
		if back := (setting.Setting{Bank: c.Bank, KeepState: c.KeepState, Rules: c.Rules}); !reflect.DeepEqual(back, s) {
			t.Fatalf("seed %d: the command for %v gives %v", seed, s.Args(), back.Args())
		}

		run := stored(t, c, p)
		if again, _ := parseRun(t, run.Again); !reflect.DeepEqual(again, c) {
			t.Errorf("seed %d: the reports of a run with %v repeat it with %v", seed, s.Args(), run.Again)
		}
		back := setting.ParseRecord(run.Parts)
		for _, field := range allSettingFields {
			mustBeStored := !field.in(&s).IsZero() && !slices.Contains(withoutEffect, field.Name)
			if mustBeStored && !reflect.DeepEqual(field.in(&back).Interface(), field.in(&s).Interface()) {
				t.Errorf("seed %d: a run with %v has stored %v, without its %s", seed, s.Args(), run.Parts, field.Name)
			}
		}
	}
}

func TestEveryPartWithAnEffectOutdatesAPass(t *testing.T) {
	inFolderWithTestSet(t)
	fingerprintsOf := func(s setting.Setting) map[int]string {
		c, p := repeated(t, s)
		return describeSets(p.Inputs, p.Decide(*c.question()).Record(), false)
	}

	random := rand.New(rand.NewPCG(1, 0))
	for _, field := range allSettingFields {
		a, b := field.varied(t, random, randomSetting(t, random))
		isTrusted := maps.Equal(fingerprintsOf(a), fingerprintsOf(b))
		if isTrusted != slices.Contains(withoutEffect, field.Name) {
			t.Errorf("%s: a pass with %v holds for %v: %t. Mend ChangesResult in choice.Parts, or the list withoutEffect",
				field.Name, a.Args(), b.Args(), isTrusted)
		}
	}
}

func TestEveryPartWithAnEffectIsADifferenceBetweenRuns(t *testing.T) {
	testenv.Long(t)
	inFolderWithTestSet(t)
	runWith := func(s setting.Setting) *record.Run {
		c, p := repeated(t, s)
		return stored(t, c, p)
	}

	random := rand.New(rand.NewPCG(3, 0))
	for _, field := range allSettingFields {
		s := randomSetting(t, random)
		s.Bank = s.Bank.OrBuiltIn() // a run without sets has only the numbers that were chosen
		a, b := field.varied(t, random, s)

		var want []string
		if part := field.part(t); !slices.Contains(withoutEffect, field.Name) {
			want = []string{fmt.Sprintf("%s: %v → %v", part.Record, cmp.Or(part.Value(a), "none"), cmp.Or(part.Value(b), "none"))}
		}
		if got := diff.Differences(runWith(a), runWith(b)); !slices.Equal(got, want) {
			t.Errorf("%s: runs with %v and %v differ in %q, want %q", field.Name, a.Args(), b.Args(), got, want)
		}
	}
}

// suiteWith returns a suite whose section has those parts of a setting that a suite can have.
func suiteWith(t *testing.T, s setting.Setting, course string) *suite.Suite {
	t.Helper()
	fields := []string{"testset: t.csv", "course: " + course}
	for _, part := range s.Said() {
		if part.Suite != "" {
			fields = append(fields, fmt.Sprintf("%s: %v", part.Suite, part.Value(s)))
		}
	}
	testenv.WriteFiles(t, ".", map[string]string{"suite.yaml": "sections: [{" + strings.Join(fields, ", ") + "}]"})
	read, err := suite.Read("suite.yaml")
	if err != nil {
		t.Fatal(err)
	}
	return read
}

func TestEveryPartOfASuiteIsInItsFingerprintAndItsCommand(t *testing.T) {
	inFolderWithTestSet(t)
	const course = "{order: serial, semantics: strict}"
	keyOf := func(s setting.Setting) string {
		read := suiteWith(t, s, course)
		prints, err := fingerprint.Read(read)
		if err != nil {
			t.Fatal(err)
		}
		return new(prints.Of(&read.Sections[0], "", intake.Commands{})).Key()
	}

	random := rand.New(rand.NewPCG(2, 0))
	for _, field := range allSettingFields {
		if field.part(t).Suite == "" {
			continue
		}
		a, b := field.varied(t, random, randomSetting(t, random))
		if isCurrent := keyOf(a) == keyOf(b); isCurrent != slices.Contains(withoutEffect, field.Name) {
			t.Errorf("%s: a grade with %v holds for %v: %t", field.Name, a.Args(), b.Args(), isCurrent)
		}

		// The student may have the course file, or not.
		read := suiteWith(t, a, course)
		for _, own := range []string{course, "{}"} {
			c, p := parseRun(t, append([]string{"run", "t.csv", "--node-cmd", "./bank", "--course", own}, read.Flags(&read.Sections[0])...))
			if got, graded := p.Decide(*c.question()).Rules, read.Sections[0].RulesFor(false); got != graded {
				t.Errorf("with the course %s, the student runs by %+v, and was graded by %+v", own, got, graded)
			}
		}
	}
}
