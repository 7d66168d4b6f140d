package server

import (
	"context"
	"net"
	"runtime"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/encoding"
	_ "google.golang.org/grpc/encoding/gzip" // for requests
	grpcproto "google.golang.org/grpc/encoding/proto"
	"google.golang.org/grpc/mem"
	"google.golang.org/grpc/peer"
	"google.golang.org/protobuf/proto"
)

// gRPC queues a response and lets its handler return. This file keeps the
// response counted until gRPC frees its buffer or the connection closes.

// codec is gRPC's protobuf codec, with buffers that count against a budget.
type codec struct {
	encoding.CodecV2
	budget *budget
}

func (b *budget) codec() grpc.ServerOption {
	return grpc.ForceServerCodecV2(codec{encoding.GetCodecV2(grpcproto.Name), b})
}

// respondUncompressed keeps gRPC from compressing the responses to a compressed
// request. It would queue copies that the budget cannot count.
func respondUncompressed(ctx context.Context) error {
	if stream, is := grpc.ServerTransportStreamFromContext(ctx).(interface{ RecvCompress() string }); is && stream.RecvCompress() != "" {
		return grpc.SetSendCompressor(ctx, encoding.Identity)
	}
	return nil
}

// encoded is a message that is the concatenation of buffers. Sending it does not
// take over the sender's references.
type encoded mem.BufferSlice

func (c codec) Marshal(v any) (mem.BufferSlice, error) {
	if parts, is := v.(encoded); is {
		mem.BufferSlice(parts).Ref()
		return mem.BufferSlice(parts), nil
	}
	attached, is := c.budget.attached.LoadAndDelete(v)
	if !is {
		return c.CodecV2.Marshal(v)
	}
	h := attached.(*hold)
	defer h.release()
	buffer, err := h.encode(v.(proto.Message))
	return append(h.fields, buffer), err // gRPC frees them in this order
}

// requestBuffers has the sizes that gRPC's pool lacks. That would clear 1 MiB for
// each request above 32 KiB.
var requestBuffers = mem.NewTieredBufferPool(4<<10, 16<<10, 32<<10, 64<<10, 128<<10, 256<<10, 512<<10)

func (c codec) Unmarshal(data mem.BufferSlice, v any) error {
	if len(data) == 1 {
		return c.CodecV2.Unmarshal(data, v)
	}
	whole := data.MaterializeToBuffer(requestBuffers)
	defer whole.Free()
	return c.CodecV2.Unmarshal(mem.BufferSlice{whole}, v)
}

// attach passes the reservation on to the response of a unary request.
func attach[M proto.Message](h *hold, response M) M {
	if max(h.need, h.size) <= h.free && h.fields == nil {
		return response
	}
	h.lock()
	part := h.split(h.need)
	h.unlock()
	part.fields = h.fields
	h.budget.attached.Store(response, part)
	// gRPC may still send a response after its context has ended. It must then have
	// its fields, so only the codec or a retry releases those.
	if h.fields == nil {
		context.AfterFunc(h.ctx, func() { part.budget.discard(response) })
	}
	return response
}

// discard releases the reservation of a response, unless the codec has taken it.
func (b *budget) discard(response any) {
	if h, unsent := b.attached.LoadAndDelete(response); unsent {
		h.(*hold).release()
	}
}

const (
	// minBuffer is the smallest capacity for which gRPC reports the end of use.
	minBuffer = 1<<10 + 1
	// queuedCost is what gRPC keeps for a queued message, besides its bytes. Flow
	// control lets a stream queue about maxQueued short messages.
	queuedCost, maxQueued = 256, 1024
)

// encode encodes m into a buffer that takes its part of the reservation along.
func (h *hold) encode(m proto.Message) (mem.Buffer, error) {
	data, err := marshal(m)
	if err != nil {
		return nil, err
	}
	return h.buffer(data, 1), nil
}

// marshal encodes m for hold.buffer.
func marshal(m proto.Message) ([]byte, error) {
	room := make([]byte, 0, max(proto.Size(m), minBuffer))
	return proto.MarshalOptions{UseCachedSize: true}.MarshalAppend(room, m)
}

// buffer is encode for a result of marshal, which the given number of messages
// will share. Nothing modifies data, so several buffers may have the same.
func (h *hold) buffer(data []byte, messages int) mem.Buffer {
	fields := 0
	if h.fields != nil {
		fields = h.size
	}
	h.lock()
	defer h.unlock()
	sending := h.budget.sending[h.conn]
	if sending == nil { // the connection is closed, so gRPC drops the message
		return mem.SliceBuffer(data)
	}
	part := h.split(fields + cap(data) + min(messages, maxQueued)*queuedCost)
	sending[part] = time.Now()
	// gRPC never frees a buffer that it queues just as the stream is canceled.
	return mem.NewBuffer(&data, releaser{part, runtime.AddCleanup(&data, (*hold).release, part)})
}

// send sends one message of a stream, and releases h.
func (h *hold) send(stream grpc.ServerStream, m proto.Message) error {
	buffer, err := h.encode(m)
	if h.release(); err != nil {
		return err
	}
	defer buffer.Free()
	return stream.SendMsg(encoded{buffer})
}

// releaser is the mem.BufferPool of one buffer.
type releaser struct {
	*hold
	cleanup runtime.Cleanup
}

func (releaser) Get(length int) *[]byte { return new(make([]byte, length)) }

func (r releaser) Put(*[]byte) {
	r.cleanup.Stop()
	r.release()
}

// listen returns a listener whose connections the budget can find and close.
func (b *budget) listen(l net.Listener) net.Listener { return listener{l, b} }

type listener struct {
	net.Listener
	budget *budget
}

func (l listener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return l.budget.track(conn), nil
}

// track counts the pending responses of conn, until Close or forget.
func (b *budget) track(conn net.Conn) *connection {
	c := &connection{Conn: conn, budget: b}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.sending[c] = map[*hold]time.Time{}
	return c
}

// connection is a client's connection.
type connection struct {
	net.Conn
	budget *budget
	held   [pools]int // guarded by budget.mu
	// progressed is the time of the last write of minProgress bytes, or nil.
	progressed atomic.Pointer[time.Time]
}

// minProgress is more than pings and other control frames take.
const minProgress = 4 << 10

func (c *connection) Write(b []byte) (int, error) {
	n, err := c.Conn.Write(b)
	if n >= minProgress {
		c.progressed.Store(new(time.Now()))
	}
	return n, err
}

// idle returns for how long the client has received nothing of a response that
// was queued at the given time.
func (c *connection) idle(queued time.Time) time.Duration {
	if last := c.progressed.Load(); last != nil && last.After(queued) {
		return time.Since(*last)
	}
	return time.Since(queued)
}

// localAddr lets a handler find its connection.
type localAddr struct {
	net.Addr
	conn *connection
}

func (c *connection) LocalAddr() net.Addr { return localAddr{c.Conn.LocalAddr(), c} }

// Close releases the pending responses, which gRPC drops without freeing them.
func (c *connection) Close() error {
	c.forget()
	return c.Conn.Close()
}

// charge counts a response that is already in memory, until Close or forget.
func (c *connection) charge(n int) {
	h := &hold{budget: c.budget, conn: c}
	h.lock()
	defer h.unlock()
	if sending := c.budget.sending[c]; sending != nil {
		sending[h.split(n)] = time.Now()
	}
}

func (c *connection) forget() {
	c.budget.mu.Lock()
	defer c.budget.mu.Unlock()
	for h := range c.budget.sending[c] {
		h.move(h.pool, 0)
	}
	delete(c.budget.sending, c)
}

// connectionOf returns the connection of a request. A call from within the
// process gets one that counts as closed.
func connectionOf(ctx context.Context) *connection {
	if p, ok := peer.FromContext(ctx); ok {
		if local, is := p.LocalAddr.(localAddr); is {
			return local.conn
		}
	}
	return &connection{}
}
