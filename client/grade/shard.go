package grade

import (
	"encoding/json"
	"errors"
	"fmt"
	"hash/fnv"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"paxbank/client/grade/disk"
	"paxbank/client/grade/score"
	"paxbank/client/grade/store"
)

// Shard is a share of a class.
type Shard struct {
	Number int `json:"shard"` // from 1
	Of     int `json:"of"`
}

// maxShards is far above any array of jobs that is useful.
const maxShards = 100_000

// auto takes the number of a shard from the environment.
const auto = "auto"

// ParseShard reads a shard such as 3/16. With auto/16 the scheduler's environment says which
// one, and with auto also how many there are. from names the variable that was used.
func ParseShard(text string, getenv func(string) string) (s Shard, from string, err error) {
	number, of, counted := strings.Cut(text, "/")
	if counted {
		if s.Of, err = strconv.Atoi(of); err != nil || s.Of < 1 || s.Of > maxShards {
			return Shard{}, "", fmt.Errorf("%q: the number of shards must be from 1 to %d, as in 3/16", text, maxShards)
		}
	}
	switch {
	case number == auto:
		return s.fromEnvironment(getenv)
	case !counted:
		return Shard{}, "", fmt.Errorf("%q is no share of a class: 3/16 is the third of 16, and auto takes it from the job's environment", text)
	}
	if s.Number, err = strconv.Atoi(number); err != nil || s.Number < 1 || s.Number > s.Of {
		return Shard{}, "", fmt.Errorf("%q: the shard must be from 1 to %d", text, s.Of)
	}
	return s, "", nil
}

// scheduler has the variables that tell a job which one of many it is.
type scheduler struct {
	index string
	// count returns the number of jobs, or 0 if the scheduler does not say.
	count func(number func(name string) int) int
}

var schedulers = []scheduler{
	{"SLURM_ARRAY_TASK_ID", func(number func(string) int) int {
		n := number("SLURM_ARRAY_TASK_COUNT")
		// In an array with gaps, two jobs could have the same index modulo n.
		// One that starts above 1, such as --array=3, repeats a part of a larger one.
		if number("SLURM_ARRAY_TASK_MIN") > 1 || number("SLURM_ARRAY_TASK_MAX")-number("SLURM_ARRAY_TASK_MIN")+1 != n {
			return 0
		}
		return n
	}},
	{"JOB_COMPLETION_INDEX", func(func(string) int) int { return 0 }},                       // Kubernetes
	{"CI_NODE_INDEX", func(number func(string) int) int { return number("CI_NODE_TOTAL") }}, // GitLab
}

// fromEnvironment completes the shard from the variables of the scheduler. The number is the
// job's index modulo the number of shards, so it does not matter whether a scheduler counts
// from 0 or 1, and a job that is submitted again alone has its old share.
func (s Shard) fromEnvironment(getenv func(string) string) (Shard, string, error) {
	number := func(name string) int {
		n, err := strconv.Atoi(getenv(name))
		if err != nil || n < 0 || n > maxShards {
			return 0
		}
		return n
	}
	for _, v := range schedulers {
		text := getenv(v.index)
		if text == "" {
			continue
		}
		index, err := strconv.Atoi(text)
		if err != nil || index < 0 {
			return Shard{}, "", fmt.Errorf("%s=%q is not a number: name the shard, as in 3/16", v.index, text)
		}
		if s.Of == 0 {
			if s.Of = v.count(number); s.Of == 0 {
				return Shard{}, "", fmt.Errorf("%s says which shard this is, but not of how many: use auto/16 for 16 shards", v.index)
			}
		}
		if s.Number = index % s.Of; s.Number == 0 {
			s.Number = s.Of
		}
		return s, v.index, nil
	}
	return Shard{}, "", errors.New("no job array here: neither SLURM_ARRAY_TASK_ID nor JOB_COMPLETION_INDEX nor CI_NODE_INDEX is set; name the shard, as in 3/16")
}

// Has reports whether a submission belongs to the shard. That depends on its name alone, so
// submissions that come late move no other one.
func (s Shard) Has(submission string) bool {
	h := fnv.New64a()
	io.WriteString(h, strings.ToLower(submission)) // never fails
	x := h.Sum64()
	// The low bits of FNV are not well mixed. These are the constants of MurmurHash3's end.
	x = (x ^ x>>33) * 0xff51afd7ed558ccd
	x = (x ^ x>>33) * 0xc4ceb9fe1a85ec53
	return int((x^x>>33)%uint64(s.Of))+1 == s.Number
}

func (s Shard) String() string { return fmt.Sprintf("%d of %d", s.Number, s.Of) }

// Take limits the options to a share of the class. The shard has a directory of its own in
// that of the class, so shards can be graded at the same time on a shared disk.
func (o *Options) Take(s Shard) {
	record := &shardRecord{Shard: s, Identities: map[string]score.Identity{}}
	var own []string
	for _, dir := range o.Submissions {
		name := filepath.Base(dir)
		record.Class = append(record.Class, name)
		if id := o.collected[name].Identity; id.Key != "" {
			record.Identities[name] = id
		}
		if s.Has(name) {
			own = append(own, dir)
		}
	}
	o.classDir, o.shard, o.Submissions = o.Dir, record, own
	o.Dir = filepath.Join(o.Dir, store.ShardsDir, fmt.Sprintf("%0*d-of-%d", len(strconv.Itoa(s.Of)), s.Number, s.Of))
}

// shardFile is in the directory of a shard. With it, Merge knows what is missing.
const shardFile = "shard.json"

// shardRecord is the content of shardFile.
type shardRecord struct {
	Shard
	Class []string `json:"class"` // the names of all submissions, also of other shards
	// Identities are theirs, by name. The roster needs those of submissions that no shard has reached.
	Identities map[string]score.Identity `json:"identities,omitempty"`
}

func (r *shardRecord) write(dir string) error {
	return disk.Replace(filepath.Join(dir, shardFile), disk.Private, func(w io.Writer) error { return json.NewEncoder(w).Encode(r) })
}

// readShard returns the record of a shard, or the zero value for the directory of a class.
func readShard(dir string) (r shardRecord, err error) {
	path := filepath.Join(dir, shardFile)
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return r, nil
	}
	if err != nil {
		return r, fmt.Errorf("%s cannot be read: %w", path, disk.Reason(err))
	}
	if err := json.Unmarshal(data, &r); err != nil || r.Number < 1 || r.Number > r.Of {
		return r, fmt.Errorf("%s is damaged: grade the shard again", path)
	}
	return r, nil
}
