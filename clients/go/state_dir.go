package coordinator

import (
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"strings"
)

const (
	maxSuperseded    = 16
	maxRecordBytes   = 4096
	waitsForOldLease = "after a crash, the next process has to wait for the old lease"
)

// ErrStateDirLocked means that a live incarnation of the same instance uses Member.StateDir. Test for it with
// errors.Is.
var ErrStateDirLocked = errors.New("another process of this instance is alive on this host, and holds the lock")

// stateDir is the locked record of the incarnations of one instance.
//
// A free lock proves that earlier incarnations are dead only if it is the very lock that they held. So the record names
// the boot, and the device and inode of the lock file. A live incarnation has that file open, so no copy can have the
// same.
type stateDir struct {
	lock          *os.File
	path, heading string
	deadRuns      []string
}

func (s *stateDir) read(warn func(string)) []string {
	file, err := os.Stat(s.path)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	var content []byte
	if err == nil && file.Mode().IsRegular() && file.Size() <= maxRecordBytes {
		content, _ = os.ReadFile(s.path) // A record that can't be read counts as damaged.
	}
	_, rest, _ := strings.Cut(string(content), "\nruns ")
	line, _, _ := strings.Cut(rest, "\n")
	incarnations := strings.Fields(line)
	if string(content) != s.format(incarnations) {
		warn(s.path + " is damaged, or was written before the last boot or in another place, so it is ignored: " +
			"if an earlier process has a lease, that has to expire first")
		return nil
	}
	if len(incarnations) > maxSuperseded { // The first one is the last that the cluster is known to have registered.
		return append(incarnations[:1], incarnations[len(incarnations)-maxSuperseded+1:]...)
	}
	return incarnations
}

func (s *stateDir) format(incarnations []string) string {
	body := s.heading + "runs " + strings.Join(incarnations, " ") + "\n"
	return fmt.Sprintf("%ssum %x\n", body, crc32.ChecksumIEEE([]byte(body)))
}

func (s *stateDir) record(incarnations []string) error {
	next, err := os.OpenFile(s.path+".new", os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	defer next.Close()
	if _, err := next.WriteString(s.format(incarnations)); err != nil {
		return err
	}
	if err := next.Sync(); err != nil {
		return err
	}
	return os.Rename(next.Name(), s.path)
}

// keepUntil holds the lock until the membership has ended. Once the cluster has registered this incarnation, it removes
// the earlier ones from the record.
func (s *stateDir) keepUntil(ended, registered <-chan struct{}, incarnation uint64) {
	defer s.unlock()
	select {
	case <-registered:
		_ = s.record([]string{text(incarnation)}) // After a failure, the record still contains this incarnation.
		<-ended
	case <-ended:
	}
}

func (s *stateDir) unlock() { _ = s.lock.Close() }
