package sqlserver

import (
	"bytes"
	"fmt"
	"os"
	"strconv"
	"syscall"
	"time"
)

// nobody is the user and group of the servers if the caller is root, as whom
// PostgreSQL refuses to run.
const nobody = 65534

func chown(path string) error {
	if os.Geteuid() != 0 {
		return nil
	}
	return os.Chown(path, nobody, nobody)
}

// attributes makes a server end with its caller.
func attributes() *syscall.SysProcAttr {
	a := &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if os.Geteuid() == 0 {
		a.Credential = &syscall.Credential{Uid: nobody, Gid: nobody}
	}
	return a
}

func quit(p *os.Process) { _ = p.Signal(syscall.SIGQUIT) } // it fails if p has exited

// killWithChildren kills p and its children. Each child of PostgreSQL has its
// own process group, and a surviving one prevents a restart. While p is
// stopped, it neither forks nor reaps, so the IDs of its children stay valid.
func killWithChildren(p *os.Process) {
	if p.Signal(syscall.SIGSTOP) != nil {
		return // it has exited
	}
	awaitHalt(p.Pid)
	var children []int
	entries, _ := os.ReadDir("/proc")
	for _, entry := range entries {
		pid, _ := strconv.Atoi(entry.Name())
		if _, parent := stat(pid); parent == p.Pid {
			_ = syscall.Kill(pid, syscall.SIGKILL)
			children = append(children, pid)
		}
	}
	for _, pid := range children {
		awaitHalt(pid)
	}
	_ = p.Kill()
}

// awaitHalt waits until a process is stopped or dead.
func awaitHalt(pid int) {
	for {
		if state, _ := stat(pid); state == "" || state == "T" || state == "Z" {
			return
		}
		time.Sleep(time.Millisecond)
	}
}

// stat returns zero values if the process does not exist.
func stat(pid int) (state string, parent int) {
	text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	_, _ = fmt.Sscan(string(text[bytes.LastIndexByte(text, ')')+1:]), &state, &parent)
	return state, parent
}
