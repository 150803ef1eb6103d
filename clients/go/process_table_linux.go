package coordinator

import (
	"syscall"
	"time"
	"unsafe"
)

// ticksSinceBoot reads the clock by which /proc shows the start of a process. In a container, /proc/uptime can differ.
func ticksSinceBoot() uint64 {
	const bootClock, tick = 7, 10 * time.Millisecond // CLOCK_BOOTTIME, USER_HZ
	var now syscall.Timespec
	_, _, _ = syscall.Syscall(syscall.SYS_CLOCK_GETTIME, bootClock, uintptr(unsafe.Pointer(&now)), 0)
	return uint64(time.Duration(now.Nano()) / tick)
}

// hasChildren is much cheaper than readProcesses. It neither waits for a child nor takes its exit status.
func hasChildren() bool {
	const anyChild = 0 // P_ALL
	const options = syscall.WEXITED | syscall.WNOHANG | syscall.WNOWAIT
	var signalInfo [16]uint64
	_, _, err := syscall.Syscall6(syscall.SYS_WAITID, anyChild, 0, uintptr(unsafe.Pointer(&signalInfo)), options, 0, 0)
	return err != syscall.ECHILD
}
