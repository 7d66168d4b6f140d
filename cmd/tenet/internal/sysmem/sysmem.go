// Package sysmem finds out how much memory this process may use, for Tenet's own
// tests and commands.
package sysmem

import (
	"io/fs"
	"math"
	"path"
	"strconv"
	"strings"
)

// assumed is the result on systems that do not report their memory.
const assumed = 8 << 30

// Limit returns the machine's memory in bytes, or the limit of the process's
// cgroup if that is lower. On systems other than Linux and macOS, it assumes
// 8 GiB.
func Limit() int64 {
	if limit := system(); limit > 0 && limit < math.MaxInt64 {
		return limit
	}
	return assumed
}

// linux returns the least limit in /proc and /sys below root, or math.MaxInt64.
func linux(root fs.FS) int64 {
	limit := int64(math.MaxInt64)
	for line := range strings.Lines(read(root, "proc/meminfo")) {
		if f := strings.Fields(line); len(f) == 3 && f[0] == "MemTotal:" {
			limit = min(number(f[1]), math.MaxInt64>>10) << 10
		}
	}
	for line := range strings.Lines(read(root, "proc/self/cgroup")) {
		switch f := strings.SplitN(strings.TrimSpace(line), ":", 3); {
		case len(f) < 3:
		case f[1] == "": // version 2
			limit = min(limit, cgroup(root, "sys/fs/cgroup", f[2], "memory.max"), cgroup(root, "sys/fs/cgroup", f[2], "memory.high"))
		case strings.Contains(f[1], "memory"):
			limit = min(limit, cgroup(root, "sys/fs/cgroup/memory", f[2], "memory.limit_in_bytes"))
		}
	}
	return limit
}

// cgroup returns the least limit of a group and its ancestors. A container may
// have its own group at the mount point, and none of the others.
func cgroup(root fs.FS, mount, group, file string) int64 {
	limit := int64(math.MaxInt64)
	for group = path.Clean("/" + group); ; group = path.Dir(group) {
		if limit = min(limit, number(read(root, path.Join(mount, group, file)))); group == "/" {
			return limit
		}
	}
}

func read(root fs.FS, name string) string {
	text, _ := fs.ReadFile(root, name) // a missing file sets no limit
	return string(text)
}

// number returns math.MaxInt64 for a text such as "max".
func number(text string) int64 {
	if n, err := strconv.ParseInt(strings.TrimSpace(text), 10, 64); err == nil && n > 0 {
		return n
	}
	return math.MaxInt64
}
