package coordinator

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"
)

// lockStateDir locks the files of the member, and records the new process. Its only error is ErrStateDirLocked. If the
// directory can't be used, it warns and returns nil.
func lockStateDir(m Member, incarnation uint64, warn func(string)) (*stateDir, error) {
	return kernelFiles{"/proc/sys/kernel/random/boot_id", "/proc/self/mountinfo"}.lockStateDir(m, incarnation, warn)
}

func (k kernelFiles) lockStateDir(m Member, incarnation uint64, warn func(string)) (*stateDir, error) {
	state, err := k.lockFiles(m)
	if errors.Is(err, ErrStateDirLocked) {
		return nil, err
	}
	if err != nil {
		warn(fmt.Sprintf("the state directory %s is not used (%v): %s", m.StateDir, err, waitsForOldLease))
		return nil, nil
	}
	state.deadRuns = state.read(warn)
	// After a failure, what the old record says is still true.
	if err := state.record(append(append([]string{}, state.deadRuns...), text(incarnation))); err != nil {
		warn(fmt.Sprintf("can't write %s (%v): %s", state.path, err, waitsForOldLease))
	}
	return state, nil
}

func (k kernelFiles) lockFiles(m Member) (*stateDir, error) {
	// File names can't contain a slash, and the names of pools and instances no plus.
	directory, err := filepath.Abs(filepath.Join(m.StateDir, strings.ReplaceAll(m.Pool, "/", "+")+".d"))
	if err == nil {
		err = os.MkdirAll(directory, 0o700)
	}
	if err != nil {
		return nil, err
	}
	bootID, err := k.bootIfLocal(directory)
	if err != nil {
		return nil, err
	}
	name := filepath.Join(directory, strings.ReplaceAll(m.Instance, "/", "+")+"@go")
	lock, err := os.OpenFile(name+".lock", os.O_RDWR|os.O_CREATE, 0o600) // No child process inherits it.
	if err != nil {
		return nil, err
	}
	var file syscall.Stat_t
	if err = lockAfterExit(lock); errors.Is(err, syscall.EWOULDBLOCK) {
		err = fmt.Errorf("%w: %s. Stop it first, or give each process its own instance id", ErrStateDirLocked, lock.Name())
	} else if err == nil {
		err = syscall.Fstat(int(lock.Fd()), &file)
	}
	if err != nil {
		_ = lock.Close()
		return nil, err
	}
	return &stateDir{lock: lock, path: name + ".state", heading: fmt.Sprintf(
		"coordinator go client, state 1\npool %s\ninstance %s\nlock %s %d:%d\n",
		m.Pool, m.Instance, bootID, file.Dev, file.Ino)}, nil
}

// lockAfterExit waits up to two seconds for the lock, because a killed process keeps it until its memory is freed.
func lockAfterExit(file *os.File) error {
	for attempt := 0; ; attempt++ {
		err := syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
		if !errors.Is(err, syscall.EWOULDBLOCK) || attempt == 200 {
			return err
		}
		time.Sleep(10 * time.Millisecond)
	}
}
