package proctree

import (
	"bytes"
	"fmt"
	"os"
	"strconv"
	"syscall"
)

// adoptOrphans makes this process the parent of its orphaned descendants, so that
// a daemon cannot leave the tree.
func adoptOrphans() error {
	const setChildSubreaper = 36
	if _, _, errno := syscall.RawSyscall(syscall.SYS_PRCTL, setChildSubreaper, 1, 0); errno != 0 {
		return os.NewSyscallError("prctl PR_SET_CHILD_SUBREAPER", errno)
	}
	return nil
}

// commandAttributes has the command's first process killed even if the guard and
// the worker die together. The signal is tied to the starting thread, and Go ends
// only the threads that a goroutine has locked.
func commandAttributes() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
}

// descendants returns the live descendants of a process, parents first.
func descendants(root int) []int {
	children := map[int][]int{}
	entries, _ := os.ReadDir("/proc") // without it, only the process group is known
	for _, e := range entries {
		if pid, err := strconv.Atoi(e.Name()); err == nil {
			parent := parentOf(pid)
			children[parent] = append(children[parent], pid)
		}
	}
	all := []int{root}
	for i := 0; i < len(all); i++ {
		all = append(all, children[all[i]]...)
		delete(children, all[i]) // reused IDs could form a cycle
	}
	return all[1:]
}

// parentOf returns 0 if the process has ended.
func parentOf(pid int) (parent int) {
	stat, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid)) // scanning fails too then
	var state string
	afterName := stat[bytes.LastIndexByte(stat, ')')+1:]
	if _, err := fmt.Sscan(string(afterName), &state, &parent); err != nil || state == "Z" && threads(pid) <= 1 {
		return 0
	}
	return parent
}

// threads counts the threads of a process. A process is shown as a zombie once its
// first thread has exited, even if others still run.
func threads(pid int) int {
	entries, _ := os.ReadDir(fmt.Sprintf("/proc/%d/task", pid)) // it may have ended
	return len(entries)
}
