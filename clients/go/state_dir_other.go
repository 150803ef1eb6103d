//go:build !linux

package coordinator

func lockStateDir(_ Member, _ uint64, warn func(string)) (*stateDir, error) {
	warn("the state directory is not used, because this system is not Linux: " + waitsForOldLease)
	return nil, nil
}
