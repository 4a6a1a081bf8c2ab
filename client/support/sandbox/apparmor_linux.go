package sandbox

import (
	"os"
	"strings"
)

// appArmorSwitch is 1 on Ubuntu 24.04 and later. A program without a profile then has no capability in a user
// namespace. A profile for bubblewrap does not suffice, since IsolateNetwork makes such a namespace too.
const appArmorSwitch = "/proc/sys/kernel/apparmor_restrict_unprivileged_userns"

// namespaceAdvice says how an ordinary user gets user namespaces, by the file of AppArmor's switch.
func namespaceAdvice(appArmor string) string {
	value, _ := os.ReadFile(appArmor) // most systems have none
	if strings.TrimSpace(string(value)) != "1" {
		return "Allow it (sysctl user.max_user_namespaces or kernel.unprivileged_userns_clone), or run this as root"
	}
	return "AppArmor restricts them. Lift that until the next boot with " +
		"`sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0`, " +
		"or give paxbank a profile as docs/reference/sandbox.md shows. Neither step has been tested on Ubuntu"
}
