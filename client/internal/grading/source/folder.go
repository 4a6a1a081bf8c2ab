package source

// Folder is where a submission was unpacked. An exported type can embed it without exporting that.
type Folder struct{ path string }

// NewFolder returns the one at a path.
func NewFolder(path string) Folder { return Folder{path} }

func (f Folder) unpackedAt() string { return f.path }

// PathOf returns the path of the Folder that a value embeds.
func PathOf(v interface{ unpackedAt() string }) string { return v.unpackedAt() }
