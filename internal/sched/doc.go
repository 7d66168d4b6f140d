// Package sched is the runtime's only access to goroutines, blocking, time and
// randomness. A nil [*Scheduler] is the Go runtime: each function then does what
// its namesake in the standard library does. Any other Scheduler is a process of
// a [Simulation], which runs one goroutine at a time, in virtual time, in an order
// that a seed decides.
//
// A scheduler comes with the disk or the network. [Of] returns that of a
// disk.Folder, a transport.Network, a net.Conn, a host.Host, a replicated.Node or
// a replicated.Client.
//
// # Rules for simulated code
//
//	instead of                    write
//	go f()                        s.Go(f)
//	time.Now, Sleep, NewTimer...  s.Now, s.Sleep, s.NewTimer...
//	context.WithTimeout           s.WithTimeout
//	context.AfterFunc             s.OnDone
//	rand.N(d), crypto/rand.Read   s.Jitter(d), s.Rand(), s.Read(b)
//	sync.WaitGroup, Cond          WaitGroup, Cond
//	<-c                           <-sched.Wait(s, c)
//	semaphore <- struct{}{}       sched.Acquire(s, semaphore)
//
// A select without a default wraps its last channel in [Wait], and the others in
// [Case] or [Slot]:
//
//	select {
//	case r := <-sched.Case(s, results):
//	case sched.Slot(s, semaphore) <- struct{}{}:
//	case <-sched.Wait(s, ctx.Done()):
//	}
//
// Operations that cannot block stay as they are: close, a select with one case
// and a default, a send to a channel that is known to have room. A channel
// without a buffer may only be closed. A mutex or a sync.Once stays too, unless
// it is held during a wait, which includes a write to a disk or a connection:
// then all its users call [Scheduler.Lock], or it is a [Once]. A function that
// releases a mutex during a wait takes it back by defer, since killing a process
// unwinds its goroutines. Nothing may depend
// on the order of a map. The architecture test checks these rules, except for
// sends, mutexes and maps.
//
// # Limits
//
// A simulated goroutine is a coroutine (iter.Pull) and runs until its next call
// that may block. Interleavings between two such calls are left to the race
// detector. Computing takes no virtual time.
package sched
