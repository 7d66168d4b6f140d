package model

import (
	"encoding/binary"
	"fmt"

	"github.com/tenet-go/tenet/linearizability/history"
)

// reentrantMutex is a lock that its holder may acquire again. It is free after
// as many releases as acquisitions. Its actions are those of a mutex.
type reentrantMutex struct{ mutex }

func newReentrantMutex(Options) Model { return reentrantMutex{} }

func (reentrantMutex) Name() string { return "reentrant-mutex" }

func (reentrantMutex) Init() State { return reentrantState{} }

// reentrantState says which process holds the lock, and how many times. The
// zero value is a free lock.
type reentrantState struct {
	holder history.Value
	name   history.Value // of the holder; only for String
	holds  uint64
}

func (s reentrantState) Step(a Action) (State, bool) {
	isHolder := s.holds > 0 && s.holder == a.A
	switch {
	case a.Op != Other:
		return s, false
	case a.Code == codeAcquire && (isHolder || s.holds == 0):
		return reentrantState{a.A, a.C, s.holds + 1}, true
	case a.Code == codeRelease && isHolder && s.holds == 1:
		return reentrantState{}, true
	case a.Code == codeRelease && isHolder:
		return reentrantState{s.holder, s.name, s.holds - 1}, true
	}
	// A call of unknown outcome may have been refused.
	return s, !a.Known
}

func (s reentrantState) AppendKey(b []byte) []byte {
	return s.holder.AppendBinary(binary.AppendUvarint(b, s.holds))
}

func (s reentrantState) String() string {
	switch s.holds {
	case 0:
		return "free"
	case 1:
		return "held by " + clientText(s.holder, s.name)
	}
	return fmt.Sprintf("held %d times by %s", s.holds, clientText(s.holder, s.name))
}
