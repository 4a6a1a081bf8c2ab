package launch

import "os"

// LoggedErrors returns a function that gives the last panic or exception which a node has printed since this call,
// or "". A thread can die of one while its process goes on.
func (f *Processes) LoggedErrors() func(id string) string {
	f.mu.Lock()
	defer f.mu.Unlock()
	logs, sizes := map[string]string{}, map[string]int64{}
	for id, n := range f.nodes {
		if info, err := os.Stat(n.log); err == nil {
			logs[id], sizes[id] = n.log, info.Size()
		}
	}
	return func(id string) string {
		if words := lastWords(logs[id], sizes[id]); complaint.MatchString(words) {
			return words
		}
		return ""
	}
}
