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

// localFileSystems are those whose locks and inodes belong to this kernel alone, by their magic numbers.
var localFileSystems = map[uint32]string{
	0xef53: "ext4", 0x58465342: "xfs", 0x9123683e: "btrfs", 0x2fc12fc1: "zfs", 0xf2f52010: "f2fs",
	0xca451a4e: "bcachefs", 0x01021994: "tmpfs", 0x858458f6: "ramfs", 0x794c7630: "overlay",
}

// lockStateDir locks the files of the member, and records the new run. It returns nil if a lock would prove nothing here.
func lockStateDir(m Member, incarnation uint64, warn func(string)) (*stateDir, error) {
	// File names can't contain a slash, and the names of pools and instances no plus.
	directory, err := filepath.Abs(filepath.Join(m.StateDir, strings.ReplaceAll(m.Pool, "/", "+")+".d"))
	if err == nil {
		err = os.MkdirAll(directory, 0o700)
	}
	if err != nil {
		return nil, err
	}
	var fileSystem syscall.Statfs_t
	bootID, _ := os.ReadFile("/proc/sys/kernel/random/boot_id")
	if len(bootID) == 0 || syscall.Statfs(directory, &fileSystem) != nil || localFileSystems[uint32(fileSystem.Type)] == "" {
		warn("the state directory " + m.StateDir + " is not used, because its file system is not known to be local, " +
			"or there is no boot id: " + waitsForOldLease)
		return nil, nil
	}
	name := filepath.Join(directory, strings.ReplaceAll(m.Instance, "/", "+")+"@go")
	lock, err := os.OpenFile(name+".lock", os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return nil, err
	}
	var file syscall.Stat_t
	if err = lockAfterExit(lock); errors.Is(err, syscall.EWOULDBLOCK) {
		err = fmt.Errorf("%w: %s. Stop it first, or give each process its own instance id", ErrStateDirLocked, lock.Name())
	} else if err == nil {
		err = syscall.Fstat(int(lock.Fd()), &file)
	}
	state := &stateDir{lock: lock, path: name + ".state", heading: fmt.Sprintf(
		"coordinator go client, state 1\npool %s\ninstance %s\nlock %s %d:%d\n",
		m.Pool, m.Instance, strings.TrimSpace(string(bootID)), file.Dev, file.Ino)}
	if err == nil {
		state.deadRuns = state.read(warn)
		err = state.record(append(append([]string{}, state.deadRuns...), text(incarnation)))
	}
	if err != nil {
		state.unlock()
		return nil, err
	}
	return state, nil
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
