//go:build !linux

package coordinator

// Only Linux shows the processes to the standard library.

func ticksSinceBoot() uint64 { return 0 }

func hasChildren() bool { return false }
