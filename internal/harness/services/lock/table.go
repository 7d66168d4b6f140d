package lock

import (
	"bytes"
	"cmp"
	"fmt"
	"hash/crc32"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/lock"
	"github.com/tenet-go/tenet/lock/client"
)

// applied is the event that a replica has applied a command.
type applied struct {
	Index           uint64
	Command, Result string
	// Census and State, a checksum, describe the sessions and the shared locks afterwards.
	Census census
	State  uint32
}

// observedTable reports each command that it applies.
type observedTable struct {
	*client.Service
	process *service.Process
}

// ApplicationVersion implements rsm.Versioned, because a wrapper inherits no version.
func (t observedTable) ApplicationVersion() uint64 { return private.VersionOf(t.Service) }

func (t observedTable) Apply(index uint64, command string) string {
	t.process.Compute()
	if _, locks := t.Time(); locks < 32 && t.process.Rand().IntN(16) == 0 {
		t.reload()
	}
	e := applied{Index: index, Command: command, Result: t.Service.Apply(index, command)}
	e.Census, e.State = t.describe()
	t.process.Report(e)
	return e.Result
}

// reload replaces the table by its snapshot, which must change nothing.
func (t observedTable) reload() {
	var snapshot bytes.Buffer
	_, err := t.Snapshot().WriteTo(&snapshot)
	if err := cmp.Or(err, t.Table.Restore(&snapshot)); err != nil {
		panic(fmt.Sprint("a table cannot restore its own snapshot: ", err))
	}
}

func (t observedTable) describe() (_ census, checksum uint32) {
	state := t.State()
	c, b := census{Sessions: len(state.Sessions)}, wire.AppendUints(make([]byte, 0, 512), state.Tick, state.Last)
	for _, s := range state.Sessions {
		b = wire.AppendUints(b, s.ID, s.TTL, s.Renewed)
	}
	for _, name := range sharedNames {
		for _, r := range t.Queue(name) {
			c.add(r.Grant != lock.Grant{})
			b = wire.AppendUints(b, r.Session, r.Request, uint64(r.Grant.Token), r.Grant.Permit)
		}
	}
	return c, crc32.ChecksumIEEE(b)
}

// decode returns zero values for what is malformed, which the model then reports.
func (e applied) decode() (lock.Command, lock.Answer) {
	command, _ := lock.DecodeCommand(e.Command)
	answer, _ := lock.DecodeAnswer(e.Result)
	return command, answer
}

func (e applied) String() string {
	command, answer := e.decode()
	return fmt.Sprintf("a %T at index %d, with the result %+v and the state %+v %x", command.Op, e.Index, answer, e.Census, e.State)
}
