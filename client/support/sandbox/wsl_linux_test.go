package sandbox

import (
	"slices"
	"testing"
)

func TestWindowsDrives(t *testing.T) {
	const mounts = `/dev/sdc / ext4 rw,relatime 0 0
drivers /usr/lib/wsl/drivers 9p ro,aname=drivers;fmask=222 0 0
C:\134 /mnt/c 9p rw,noatime,aname=drvfs;path=C:\;uid=1000 0 0
D: /my\040drives/d drvfs rw,noatime 0 0
`
	if got, want := windowsDrives(mounts), []string{"/mnt/c", "/my drives/d"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
