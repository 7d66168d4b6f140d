package transport

import (
	"encoding/binary"
	"errors"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
)

// A receipt reports how many whole units have been read from a connection since
// its handshake. Its payload is a zero byte, that number, and the nanoseconds
// since the handshake, in 8 bytes each, little endian.
const receiptSize = 1 + 8 + 8

// At most receiptBurst receipts are sent in receiptInterval. That bounds their
// cost on a fast link, where the window grows to cover the delay.
const (
	receiptBurst    = 8
	receiptInterval = 10 * time.Millisecond
)

// receipts makes the frames that open the window of a connection's sender.
type receipts struct {
	rt    *sched.Scheduler
	began time.Time
	read  atomic.Int64 // bytes
	ready chan struct{}

	// The goroutine that sends owns these.
	reported int64     // units
	burst    int       // receipts in this interval
	until    time.Time // the end of this interval
	frame    [headerSize + receiptSize]byte
}

func (t *Transport) newReceipts() *receipts {
	return &receipts{rt: t.rt, began: t.rt.Now(), ready: make(chan struct{}, 1)}
}

// count records that n bytes were read. r may be nil.
func (r *receipts) count(n int) {
	if r != nil && r.read.Add(int64(n))%unit < int64(n) {
		signal(r.ready)
	}
}

func (r *receipts) next() []byte {
	if r.read.Load()/unit == r.reported {
		return nil
	}
	r.pace()
	r.reported = r.read.Load() / unit
	binary.LittleEndian.PutUint64(r.frame[headerSize+1:], uint64(r.reported))
	binary.LittleEndian.PutUint64(r.frame[headerSize+9:], uint64(r.rt.Since(r.began)))
	return seal(r.frame[:])
}

// pace waits until the next receipt may be sent.
func (r *receipts) pace() {
	if left := r.rt.Until(r.until); left > 0 {
		if r.burst++; r.burst <= receiptBurst {
			return
		}
		r.rt.Sleep(left)
	}
	r.burst, r.until = 1, r.rt.Now().Add(receiptInterval)
}

func (r *receipts) wake() <-chan struct{} { return r.ready }

func (r *receipts) written(bool) {}

func decodeReceipt(payload []byte) (units int64, at time.Duration, err error) {
	if len(payload) != receiptSize || payload[0] != 0 {
		return 0, 0, errors.New("expected a receipt on a one-way connection, received another frame")
	}
	return int64(binary.LittleEndian.Uint64(payload[1:])), time.Duration(binary.LittleEndian.Uint64(payload[9:])), nil
}
