package server

import (
	"context"
	"log/slog"
	"math"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/mem"
	"google.golang.org/grpc/status"
)

// DefaultClientMemory is the default of Config.ClientMemory.
const DefaultClientMemory = 320 << 20

// The pools of a budget. They are separate so that large responses do not delay
// small ones, and watchers, which stay, do not block responses.
const (
	smallPool = iota
	largePool
	// oversizePool holds one response that exceeds the large pool.
	oversizePool
	watchPool
	pools
)

const (
	// uncounted is the cost up to which the response to a unary request is not
	// counted. The request's own state in gRPC is as large.
	uncounted = 4 << 10
	// maxSmall is the largest cost of a small response.
	maxSmall = 256 << 10
	// maxOversize and maxWatching are the limits of the oversize pool and the watch
	// pool, unless the budget is strict. The former is the cost of gRPC's largest message.
	maxOversize, maxWatching = min(4<<30, math.MaxInt/4), min(2<<30, math.MaxInt/4)
	// maxWait is how long a request waits for its turn.
	maxWait = time.Minute
	// While requests wait, a client has stallTimeout to receive a response, plus
	// the time that all its pending responses take at minRate bytes per second.
	stallTimeout = 5 * time.Second
	minRate      = 4 << 20
	// For an oversize response that is minutes. So its client must also not be idle
	// for maxIdle, or the waiting requests would fail.
	maxIdle = maxWait / 2
)

var (
	errResponseTooLarge = status.Error(codes.ResourceExhausted,
		"the response exceeds the server's memory budget: request fewer keys, use a limit or RangeStream, or raise --client-memory")
	errNoTurn = status.Error(codes.ResourceExhausted,
		"other responses have used up the server's memory budget for a minute: retry, request fewer keys, or raise --client-memory")
	errTooManyWatchers = status.Error(codes.ResourceExhausted,
		"too many watchers for the server's memory budget: cancel some, watch a prefix instead of its keys, or raise --client-memory")
)

// budget limits the memory of responses and watchers (H45 in mutants/scenarios.md).
//
// A range in key order counts its encoded size, and has no size limit as a
// RangeStream. Other responses count the cost of their pairs. A sorted range
// with a limit needs memory for about twice that many pairs. A request fails
// after maxWait, but a watch keeps waiting.
type budget struct {
	logger *slog.Logger
	// attached maps a handler's response to its *hold, until the codec takes it.
	attached sync.Map

	mu    sync.Mutex
	pools [pools]pool
	// sending has the holds whose bytes gRPC has not written yet.
	sending map[*connection]map[*hold]time.Time
}

type pool struct {
	limit, used int
	queue       []*waiter
}

type waiter struct {
	*hold
	wants   int
	granted chan struct{}
}

func newBudget(size int, logger *slog.Logger) *budget {
	b := &budget{logger: logger, sending: map[*connection]map[*hold]time.Time{}}
	b.pools[smallPool].limit, b.pools[largePool].limit, b.pools[watchPool].limit = size/10, size/10*6, size/10*3
	if size >= DefaultClientMemory {
		b.pools[oversizePool].limit, b.pools[watchPool].limit = maxOversize, max(b.pools[watchPool].limit, maxWatching)
	}
	return b
}

// strict reports whether the budget is below the default, and so refuses what
// exceeds it. Other budgets serve what etcd serves, since its clients cannot adapt.
func (b *budget) strict() bool { return b.pools[oversizePool].limit == 0 }

// reservation returns what to reserve for need bytes that may grow to want. An
// oversize response takes its whole pool.
func (b *budget) reservation(need, want int) int {
	if limit := b.pools[largePool].limit; need <= limit {
		return min(want, limit)
	}
	return max(need, b.pools[oversizePool].limit)
}

// hold is a part of the budget. One goroutine uses it, until it belongs to a
// buffer of gRPC.
type hold struct {
	budget *budget
	ctx    context.Context
	conn   *connection // set with the first reservation
	// size bytes of pool are reserved. need counts the bytes of add, of which the
	// first free ones need no reservation.
	pool, size, need, free int
	// short reports that add has failed, and waited that the hold had its turn.
	short, waited bool
	// fields are encoded fields, which the codec adds to a unary response.
	fields mem.BufferSlice
}

// hold returns an empty hold for a unary response. The caller must release it.
func (b *budget) hold(ctx context.Context) *hold { return &hold{budget: b, ctx: ctx, free: uncounted} }

// streamHold is hold for a stream, in which even the smallest messages add up.
func (b *budget) streamHold(ctx context.Context) *hold { return &hold{budget: b, ctx: ctx} }

// sibling is streamHold for the stream of h. It takes the connection from h, since
// finding that in a stream's long chain of contexts is slow.
func (h *hold) sibling() *hold { return &hold{budget: h.budget, ctx: h.ctx, conn: h.conn} }

func (h *hold) lock() {
	if h.conn == nil {
		h.conn = connectionOf(h.ctx)
	}
	h.budget.mu.Lock()
}

func (h *hold) unlock() { h.budget.mu.Unlock() }

// move replaces the reservation. The lock is held.
func (h *hold) move(to, size int) {
	from := &h.budget.pools[h.pool]
	from.used -= h.size
	h.conn.held[h.pool] -= h.size
	h.pool, h.size = to, size
	h.budget.pools[to].used += size
	h.conn.held[to] += size
	for len(from.queue) > 0 && from.used+from.queue[0].wants <= from.limit {
		w := from.queue[0]
		from.queue[0], from.queue = nil, from.queue[1:]
		from.used += w.wants
		w.conn.held[w.pool] += w.wants
		w.size = w.wants
		close(w.granted)
	}
}

// poolFor returns the pool for a response. One connection cannot take more than
// an eighth of the small pool. The lock is held.
func (h *hold) poolFor(size int) int {
	if limit := h.budget.pools[smallPool].limit; size <= min(maxSmall, limit) && h.conn.held[smallPool] < limit/8 {
		return smallPool
	}
	if size > h.budget.pools[largePool].limit && !h.budget.strict() {
		return oversizePool
	}
	return largePool
}

// add counts n more bytes without waiting, and reports whether they fit.
func (h *hold) add(n int) bool {
	if h.need += n; h.need <= max(h.size, h.free) {
		return true
	}
	h.lock()
	defer h.unlock()
	size := h.budget.reservation(h.need, h.need+h.need/4)
	to := h.poolFor(size)
	p, own := &h.budget.pools[to], 0
	if to == h.pool {
		own = h.size
	}
	if h.short = p.used-own+size > p.limit || len(p.queue) > 0 && !h.waited; !h.short {
		h.move(to, size)
	}
	return !h.short
}

// fit calls build, which counts its result with add and gives up when add fails.
// fit then waits for more memory and calls it again. build must not keep a
// partial result: nothing is held during the wait, so holds cannot deadlock.
func (h *hold) fit(build func() error) error {
	for {
		h.need, h.short = 0, false
		if err := build(); err != nil || !h.short {
			return err
		}
		if h.need > max(h.budget.pools[largePool].limit, h.budget.pools[oversizePool].limit) {
			return errResponseTooLarge
		}
		if err := h.wait(h.budget.reservation(h.need, 4*h.need)); err != nil {
			return err
		}
	}
}

// reserve waits for n bytes, or for the whole large pool if n is more.
func (h *hold) reserve(n int) error {
	n = min(n, h.budget.pools[largePool].limit)
	if h.need = 0; h.add(n) {
		return nil
	}
	return h.wait(n)
}

// wait releases the reservation, and waits in turn for one of n bytes.
func (h *hold) wait(n int) error {
	w := &waiter{h, n, make(chan struct{})}
	h.lock()
	h.move(h.poolFor(n), 0)
	p := &h.budget.pools[h.pool]
	p.queue, h.waited = append(p.queue, w), true
	h.move(h.pool, 0) // which grants it if it is first and fits
	h.unlock()
	ctx, cancel := context.WithTimeoutCause(h.ctx, maxWait, errNoTurn)
	defer cancel()
	ticker := time.NewTicker(time.Second)
	defer ticker.Stop()
	for {
		select {
		case <-w.granted:
			return nil
		case <-ticker.C:
			h.budget.disconnectStalled(w)
		case <-ctx.Done():
			h.budget.disconnectStalled(w) // a short deadline ends before the first tick
			h.lock()
			p.queue = slices.DeleteFunc(p.queue, func(other *waiter) bool { return other == w })
			h.move(h.pool, 0)
			h.unlock()
			return context.Cause(ctx)
		}
	}
}

func (b *budget) disconnectStalled(w *waiter) {
	for _, c := range b.stalled(w) {
		b.logger.Warn("disconnecting a client that receives its responses too slowly while other requests wait for memory", "client", c.RemoteAddr())
		_ = c.Close() // it may be closed already
	}
}

// stalled returns the connections that keep w waiting for too long, if w is the
// first in its queue.
func (b *budget) stalled(w *waiter) (all []*connection) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if queue := b.pools[w.pool].queue; len(queue) == 0 || queue[0] != w {
		return nil
	}
	for c, holds := range b.sending {
		allowed := stallTimeout + time.Duration(c.held[smallPool]+c.held[largePool]+c.held[oversizePool])*(time.Second/minRate)
		for h, since := range holds {
			idle := c.held[oversizePool] > 0 && c.idle(since) > maxIdle
			if h.pool == w.pool && (idle || time.Since(since) > allowed) {
				all = append(all, c)
				break
			}
		}
	}
	return all
}

// keep adds n bytes for watchers, or frees some if n is negative. A connection
// gets no more than it leaves for the others.
func (h *hold) keep(n int) bool {
	h.lock()
	defer h.unlock()
	p := &h.budget.pools[watchPool]
	if n > 0 && h.conn.held[watchPool]+n > p.limit-p.used-n {
		return false
	}
	h.move(watchPool, h.size+n)
	return true
}

// split moves n bytes to a new hold. What h lacks is taken even beyond the limit,
// because that memory is already in use. The lock is held.
func (h *hold) split(n int) *hold {
	part := &hold{budget: h.budget, conn: h.conn}
	if h.size == 0 {
		h.pool = h.poolFor(n)
	}
	part.move(h.pool, n)
	h.move(h.pool, max(h.size-n, 0))
	return part
}

// awaitClient marks the counted bytes as waiting for the client to receive it.
// Only encode and release may follow.
func (h *hold) awaitClient() {
	h.lock()
	defer h.unlock()
	h.move(h.pool, min(h.size, h.need))
	if sending := h.budget.sending[h.conn]; sending != nil {
		sending[h] = time.Now()
	}
}

// release frees the reservation. It may be called again.
func (h *hold) release() {
	if h.conn == nil {
		return
	}
	h.lock()
	defer h.unlock()
	h.move(h.pool, 0)
	delete(h.budget.sending[h.conn], h)
}
