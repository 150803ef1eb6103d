package coordinator

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"syscall"
)

// localFileSystems are those whose locks and inodes belong to this kernel alone, with their magic numbers. 0: the number
// doesn't identify the file system.
var localFileSystems = map[string]uint32{
	"ext2": 0xef53, "ext3": 0xef53, "ext4": 0xef53, "xfs": 0x58465342, "btrfs": 0x9123683e, "zfs": 0x2fc12fc1,
	"f2fs": 0xf2f52010, "bcachefs": 0xca451a4e, "jfs": 0x3153464a, "reiserfs": 0x52654973, "ubifs": 0x24051905,
	"tmpfs": 0x01021994, "ramfs": 0x858458f6, "rootfs": 0, "overlay": 0x794c7630, "fuse.fuse-overlayfs": 0,
}

// kernelFiles are the paths of the files in which Linux shows its boot id and its mounts.
type kernelFiles struct{ bootID, mountTable string }

// bootIfLocal returns the boot id, or the reason why a lock in this directory proves nothing.
func (k kernelFiles) bootIfLocal(directory string) (string, error) {
	content, _ := os.ReadFile(k.bootID)
	bootID := strings.TrimSpace(string(content))
	if bootID == "" {
		return "", errors.New("this system shows no boot id")
	}
	name := k.fileSystemOf(directory)
	if _, isLocal := localFileSystems[name]; !isLocal {
		return "", fmt.Errorf("its file system, %s, is not known to be local", name)
	}
	return bootID, nil
}

// fileSystemOf looks for the device, because several mounts may have the same path.
func (k kernelFiles) fileSystemOf(directory string) string {
	var file syscall.Stat_t
	var fileSystem syscall.Statfs_t
	if syscall.Stat(directory, &file) != nil || syscall.Statfs(directory, &fileSystem) != nil {
		return "unknown"
	}
	number := uint64(file.Dev)
	device := fmt.Sprintf("%d:%d", number>>8&0xfff, number&0xff|number>>12&0xfff00)
	table, _ := os.ReadFile(k.mountTable)
	for _, line := range strings.Split(string(table), "\n") {
		mount, source, _ := strings.Cut(line, " - ")
		if fields := strings.Fields(mount); len(fields) > 2 && fields[2] == device {
			name, _, _ := strings.Cut(source, " ")
			return name
		}
	}
	// The table lacks the devices of subvolumes, and mounts outside of a chroot.
	for name, magic := range localFileSystems {
		if magic != 0 && magic == uint32(fileSystem.Type) {
			return name
		}
	}
	return "unknown"
}
