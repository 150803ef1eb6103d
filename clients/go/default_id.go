package coordinator

import (
	"crypto/rand"
	"fmt"
	"os"
	"regexp"
)

const maxPlace = 120 // of the 128 characters of an id

var foreignToID = regexp.MustCompile(`[^A-Za-z0-9._-]`)

// withInstanceID gives a member without an id the default one.
func (m Member) withInstanceID() (Member, error) {
	if m.Instance != "" {
		return m, nil
	}
	if m.StateDir != "" {
		return m, fmt.Errorf("%w: StateDir needs an Instance that stays the same across restarts", ErrRejected)
	}
	var random [3]byte
	_, err := rand.Read(random[:])
	host, _ := os.Hostname()
	m.Instance = defaultID(host, random)
	return m, err
}

func defaultID(host string, random [3]byte) string {
	if host == "" {
		host = "host"
	}
	return fmt.Sprintf("%.*s--%x", maxPlace, foreignToID.ReplaceAllString(host, "-"), random)
}
