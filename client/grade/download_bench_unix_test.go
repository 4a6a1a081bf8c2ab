//go:build unix

package grade

import (
	"encoding/hex"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"paxbank/client/grade/gradetest"
	"paxbank/client/grade/machine"
	"paxbank/client/grade/suite"
	"paxbank/client/support/sandbox"
	"paxbank/internal/testenv"
)

// BenchmarkDownload grades classes whose submissions have 100 kB and no code, so that nothing is built. A tar.gz
// should take at most twice the CPU time of a zip, and the time for a submission should not grow with the class.
func BenchmarkDownload(b *testing.B) {
	cpu := func() time.Duration {
		var usage syscall.Rusage
		if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
			b.Fatal(err)
		}
		return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
	}
	for _, n := range testenv.Sizes(150, 600) {
		dir, files, random, notes := b.TempDir(), gradetest.Files{}, rand.NewChaCha8([32]byte{}), make([]byte, 50_000)
		for i := range n {
			random.Read(notes)
			files[fmt.Sprintf("Student %d_%[1]d_assignsubmission_file/notes.md", i)] = hex.EncodeToString(notes)
		}
		testenv.WriteFiles(b, dir, gradetest.Files{
			"class.zip": testenv.Zip(b, files), "class.tar.gz": testenv.TarGz(b, files),
			"suite.yaml": oneNode + "sections: [{testset: a.csv}]\n", "a.csv": "1,\"(1, 2, 3)\",\n",
		})
		suite, err := suite.Read(filepath.Join(dir, "suite.yaml"))
		if err != nil {
			b.Fatal(err)
		}
		for _, format := range []string{"zip", "tar.gz"} {
			b.Run(fmt.Sprint(format, "/", n), func(b *testing.B) {
				start := cpu()
				for b.Loop() {
					o := Options{Suite: suite, Dir: b.TempDir(), Sandbox: sandbox.None, Speed: machine.Reference}
					if err := o.Collect([]string{filepath.Join(dir, "class."+format)}, "auto"); err != nil {
						b.Fatal(err)
					}
					if c, err := Run(b.Context(), o); err != nil || len(c.Grades) != n {
						b.Fatal(err)
					}
				}
				b.ReportMetric((cpu()-start).Seconds()*1000/float64(b.N*n), "cpu-ms/submission")
			})
		}
	}
}
