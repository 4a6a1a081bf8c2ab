package reach

import "golang.org/x/sys/windows"

var networkFaults = []error{windows.WSAETIMEDOUT, windows.WSAEHOSTUNREACH, windows.WSAENETUNREACH}
