package proctree

import (
	"errors"
	"os"
	"os/exec"
	"os/signal"
	"syscall"
	"time"
	"unsafe"
)

var (
	kernel32      = syscall.NewLazyDLL("kernel32.dll")
	createJob     = kernel32.NewProc("CreateJobObjectW")
	configureJob  = kernel32.NewProc("SetInformationJobObject")
	queryJob      = kernel32.NewProc("QueryInformationJobObject")
	assignToJob   = kernel32.NewProc("AssignProcessToJobObject")
	terminateJob  = kernel32.NewProc("TerminateJobObject")
	resumeProcess = syscall.NewLazyDLL("ntdll.dll").NewProc("NtResumeProcess")
)

const (
	createSuspended = 0x4
	killOnJobClose  = 0x2000
	classAccounting = 1
	classLimits     = 9
)

// jobLimits is JOBOBJECT_EXTENDED_LIMIT_INFORMATION: 144 bytes, or 112 on 32-bit systems.
type jobLimits struct {
	_     [2]int64
	flags uint32
	_     [60 + 8*unsafe.Sizeof(uintptr(0))]byte
}

// jobAccounting is JOBOBJECT_BASIC_ACCOUNTING_INFORMATION.
type jobAccounting struct {
	_               [4]int64
	_, _, active, _ uint32
}

type system struct{ job uintptr }

// Run calls work, and returns its result.
func Run(work func(*Tree) (code int)) (int, error) {
	t := newTree()
	signal.Notify(t.Signals, os.Interrupt, syscall.SIGTERM)
	var err error
	if t.job, _, err = createJob.Call(0, 0); t.job == 0 {
		return 0, os.NewSyscallError(createJob.Name, err)
	}
	defer syscall.CloseHandle(syscall.Handle(t.job)) //nolint:errcheck // the program is about to exit
	limits := jobLimits{flags: killOnJobClose}
	if ok, _, err := configureJob.Call(t.job, classLimits, uintptr(unsafe.Pointer(&limits)), unsafe.Sizeof(limits)); ok == 0 {
		return 0, os.NewSyscallError(configureJob.Name, err)
	}
	return work(t), nil
}

func (t *Tree) start(c *exec.Cmd) error {
	c.SysProcAttr = &syscall.SysProcAttr{CreationFlags: createSuspended} // until it is in the job
	if err := c.Start(); err != nil {
		return err
	}
	var adopted error
	err := c.Process.WithHandle(func(process uintptr) { adopted = t.adopt(process) })
	if err != nil || adopted != nil {
		return errors.Join(err, adopted, c.Process.Kill())
	}
	go func() {
		_ = c.Wait() // the exit code shows a failure
		t.Exited <- c.ProcessState.ExitCode()
		for t.active() {
			time.Sleep(pollInterval)
		}
		close(t.Empty)
	}()
	return nil
}

func (t *Tree) adopt(process uintptr) error {
	if ok, _, err := assignToJob.Call(t.job, process); ok == 0 {
		return os.NewSyscallError(assignToJob.Name, err)
	}
	if status, _, _ := resumeProcess.Call(process); status != 0 {
		return os.NewSyscallError(resumeProcess.Name, syscall.Errno(status))
	}
	return nil
}

func (t *Tree) active() bool {
	var a jobAccounting
	ok, _, _ := queryJob.Call(t.job, classAccounting, uintptr(unsafe.Pointer(&a)), unsafe.Sizeof(a), 0)
	return ok != 0 && a.active > 0
}

// Forward does nothing, because Ctrl-C reaches the command through the console.
func (*Tree) Forward(os.Signal) {}

// Fatal reports whether one of Tree.Signals ends a process that does not handle it.
func Fatal(os.Signal) bool { return true }

func (t *Tree) broadcast(s os.Signal) {
	if s == os.Kill {
		_, _, _ = terminateJob.Call(t.job, 1) // Kill retries
	}
}
