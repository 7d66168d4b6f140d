package counter

import "errors"

// Errors returned by this package. Test for them with [errors.Is]. A failed
// operation changes nothing.
var (
	// ErrOverflow means that a total does not fit in an int64.
	ErrOverflow = errors.New("overflow")
	// ErrRights means that a replica of a bounded counter holds too few rights
	// for a decrement or transfer. Other replicas may hold more.
	ErrRights = errors.New("not enough rights")
	// ErrRetired means that the replica has retired and accepts no more updates.
	ErrRetired = errors.New("retired")
	// ErrOther means that a delta belongs to another counter.
	ErrOther = errors.New("another counter")
	// ErrConflict means that two processes use the same identity, or that a
	// replica lost its state and kept its identity.
	//
	// A replica detects the conflict in two cases: it receives different contents
	// for the same version of a share, or it receives a version of its own share
	// that is later than any it has sent. (For a [Node], every durable version
	// counts as sent.) After state loss, detection is guaranteed only if the
	// replica sends its Digest to a peer that has the old share, and merges the
	// response before sending its own share. If peers see only different versions,
	// the conflict goes unnoticed: the higher version wins, and updates that only
	// the lower version contained are lost.
	ErrConflict = errors.New("two replicas with one identity")
)
