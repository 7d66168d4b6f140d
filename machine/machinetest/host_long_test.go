//go:build extended

package machinetest_test

import (
	"context"
	"errors"
	"math/rand/v2"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/machine/machinetest"
)

// The numbers in some messages depend on the order of concurrent requests, so
// N stands for any number.
func TestCheckHostNamesTheBrokenDuty(t *testing.T) {
	const (
		holdEffects = ". Hold each effect until the batch in its After field is durable, as machine.Queue does"
		inOrder     = ". Step Persisted once for each batch, in order, even if one sync covers several"
		writeAll    = ". Write every record of a batch, flush buffers before the sync, sync the directory after a rename, " +
			"and truncate an incomplete write at recovery"
		checkTimer = ". Check that a timer is still pending right before the Fire step: it may expire during the step that stops or restarts it"
		applyAll   = ". Execute the output of Recover and of every step, and apply each command once, in order"
		overtaken  = ", while the host served 100 later requests. "
		// The loop and the writer race to the first sync.
		unsynced = "{before any batch was synced (by the calls of HostEnv.Synced)|while the sync of that batch was still running}"
	)
	for _, c := range []struct {
		name  string
		fault hostFault
		want  string
	}{
		{"sends early", sendsEarly,
			"message before its sync: the host sent message 1, which waits for batch 1, " + unsynced + holdEffects},
		{"replies early", repliesEarly,
			"reply before its sync: the host returned reply N, which waits for batch N, " + unsynced + holdEffects},
		{"applies early", appliesEarly,
			"command before its sync: the host applied command 2, which waits for batch 1, " + unsynced + holdEffects},
		{"holds effects only for their own step's batch", holdsOnlyForItsOwnBatch,
			"message before its sync: the host sent message N, which waits for batch N, " + unsynced + holdEffects},
		{"takes a sync to cover later batches", syncCoversLaterBatches,
			"message before its sync: the host sent message N, which waits for batch 2, " +
				"{when the finished syncs covered only the batches up to 1|while the sync of that batch was still running}" + holdEffects},
		{"never calls Synced", neverCallsSynced,
			"message before its sync: the host sent message 1, which waits for batch 1, " +
				"before any batch was synced (by the calls of HostEnv.Synced)" + holdEffects},
		{"acknowledges only the last batch of a sync", acknowledgesOnlyTheLast,
			"acknowledgment out of order: the machine got Persisted for batch 4, with 1 of its 4 batches acknowledged" + inOrder},
		{"acknowledges backwards", acknowledgesBackwards,
			"acknowledgment out of order: the machine got Persisted for batch 4, with 1 of its 4 batches acknowledged" + inOrder},
		{"acknowledges at the write", acknowledgesAtTheWrite,
			"acknowledgment before its sync: the machine got Persisted for batch 1 " + unsynced +
				". Acknowledge a batch only after a sync that began after its write"},
		{"buffers past the sync", buffersPastTheSync,
			"lost record: record 13 is missing after crash 1, which kept what was synced, " +
				"although the host had sent message 7, which waits for it" + writeAll},
		{"compacts without the newest batch", compactsFromDurableState,
			"lost record: record N is missing after crash 4, which kept all that was written, " +
				"although the host had sent message N, which waits for it" + writeAll},
		{"keeps the torn tail", keepsTheTornTail,
			"failed recovery: after crash 3, which kept what was synced, start returned: " +
				"machinetest: not a record of the probe: 12 bytes, starting with 00000000000c000000000000. " +
				"Recovery must accept an incomplete last write, and truncate it before the next append"},
		{"recovers records twice", recoversRecordsTwice,
			"records out of order: after crash 1, which kept what was synced, position 14 of the log has record 1, " +
				"which was not written there. Add each stored record to the storage once, in the order of writing"},
		{"fires what has expired", firesWhatHasExpired,
			"stopped timer fired: the machine got Fire for timer 1 after a step had stopped it" + checkTimer},
		{"restarts a timer without stopping it", restartsWithoutStopping,
			"timer fired twice: the machine got Fire for timer 2 again, without having set it again" + checkTimer},
		{"drops requests when its queue is full", dropsWhenFull,
			"dropped request: request N has neither reached the machine nor returned an error" + overtaken +
				"If the input queue is full, wait or return an error"},
		{"ignores refusals", ignoresRefusals,
			"dropped request: the machine refused request 7, and its caller still waits" + overtaken +
				"If a Request step leaves the Output empty, return an error to the caller"},
		{"loses held replies", losesHeldReplies,
			"dropped request: the machine replied to request N, and its caller still waits" + overtaken +
				"Deliver each reply as soon as the batch in its After field is durable"},
		{"never flushes", neverFlushes,
			"dropped request: request 8 waits in the machine for a Flush that has not come" + overtaken +
				"Step Flush after each burst of inputs"},
		{"uses one request ID", usesOneID,
			"wrong reply: Request returned reply 1 and no error for request N, which is not the machine's reply to it. " +
				"Give each pending request its own ID, and return an error if the machine refuses it"},
		{"counts request IDs from 0", countsIDsFromZero,
			"invalid request ID: the machine got request 1 with the ID 0, which means no request. " +
				"Give each pending request its own ID, other than 0"},
		{"ignores the output of Recover", ignoresRecoverOutput,
			"skipped command: the host applied command N, but not the earlier command 1, from the output of Recover" + applyAll},
		{"applies twice", appliesTwice,
			"repeated command: the host applied command 1 twice" + applyAll},
		{"keeps old replies in the output", keepsOldReplies,
			`output not reset: the step "flush" got an Output that was not empty. Call Output.Reset before each step`},
		{"steps timers concurrently", stepsTimersConcurrently,
			`concurrent steps: the step "fire timer 1" began during another step. Step the machine from one goroutine, or under one lock`},
	} {
		t.Run(c.name, func(t *testing.T) {
			err := checkHost(t, hostOptions{fault: c.fault}.start)
			t.Log(err)
			require.Error(t, err)
			require.NotErrorIs(t, err, machinetest.ErrUndecided)
			require.Regexp(t, pattern("machinetest: "+c.want), err.Error())
		})
	}
}

// pattern matches text, with any number for N, and either a or b for {a|b}.
func pattern(text string) string {
	quoted := regexp.QuoteMeta(text)
	quoted = regexp.MustCompile(`\bN\b`).ReplaceAllLiteralString(quoted, `\d+`)
	return "^" + strings.NewReplacer(`\{`, "(", `\|`, "|", `\}`, ")").Replace(quoted) + "$"
}

// stubHost responds to every request without a machine.
type stubHost func(context.Context) (machine.Result, error)

func (h stubHost) Request(ctx context.Context, _ machine.Op) (machine.Result, error) { return h(ctx) }

func (stubHost) Close() error { return nil }

// start recovers the probe, and never steps it.
func (h stubHost) start(env machinetest.HostEnv) (machinetest.Host, error) {
	env.Protocol.Recover(env.ID, env.Protocol.Empty(env.ID), new(machine.Output))
	return h, nil
}

func TestCheckHostPassesNoHostThatOmitsItsWork(t *testing.T) {
	hangs := stubHost(func(ctx context.Context) (machine.Result, error) {
		<-ctx.Done()
		return nil, ctx.Err()
	})
	rejects := stubHost(func(context.Context) (machine.Result, error) {
		time.Sleep(time.Second) // virtual, and saves retries
		return nil, errors.New("busy")
	})
	for _, c := range []struct {
		name  string
		start startFunc
		want  string
	}{
		{"does not start", func(machinetest.HostEnv) (machinetest.Host, error) { return nil, errors.New("no port") },
			"the host did not start on an empty directory: no port"},
		{"does nothing", func(machinetest.HostEnv) (machinetest.Host, error) { return hangs, nil },
			"after a minute, the host has not called Recover of HostEnv.Protocol"},
		{"only recovers", hangs.start, "after a minute, request 1 has neither reached the machine nor returned an error"},
		{"rejects everything", rejects.start, `request 1 has not reached the machine, and its last attempt failed with "busy"`},
		{"never acknowledges", hostOptions{fault: neverAcknowledges}.start, "after a minute, a batch has not been acknowledged"},
		{"never fires", hostOptions{fault: neverFires}.start, "after a minute, a pending timer has not fired"},
		{"never applies", hostOptions{fault: neverApplies}.start, "after a minute, a command has not reached HostEnv.Apply"},
		{"never sends", hostOptions{fault: neverSends}.start, "after a minute, no message that waited for a sync has reached HostEnv.Send"},
	} {
		t.Run(c.name, func(t *testing.T) {
			err := checkHost(t, c.start)
			t.Log(err)
			require.ErrorIs(t, err, machinetest.ErrUndecided)
			require.ErrorContains(t, err, c.want)
		})
	}
	t.Run("invents its responses", func(t *testing.T) {
		invents := stubHost(func(context.Context) (machine.Result, error) { return nil, nil })
		require.ErrorContains(t, checkHost(t, invents.start), "wrong reply: Request returned <nil> and no error for request 1")
	})
}

// stalls returns a pause of up to 5 s, for one in three calls from one place.
func stalls(seed uint64, place string) func(string) {
	var mu sync.Mutex
	random := rand.New(rand.NewPCG(seed, 0))
	left := 8 // so that they add up to less than the check's minute
	return func(where string) {
		var duration time.Duration
		mu.Lock()
		if where == place && left > 0 && random.IntN(3) == 0 {
			left--
			duration = time.Duration(random.Int64N(int64(5 * time.Second)))
		}
		mu.Unlock()
		time.Sleep(duration)
	}
}

func TestCheckHostPassesAStalledHost(t *testing.T) {
	for seed, place := range []string{"request", "step", "timer", "write", "sync", "response"} {
		t.Run(place, func(t *testing.T) {
			require.NoError(t, checkHost(t, hostOptions{pause: stalls(uint64(seed), place)}.start))
		})
	}
}

func TestCheckHostDoesNotAccuseADiskThatHangs(t *testing.T) {
	pause := func(where string) {
		if where == "sync" {
			time.Sleep(10 * time.Minute) // virtual
		}
	}
	require.ErrorIs(t, checkHost(t, hostOptions{pause: pause}.start), machinetest.ErrUndecided)
}
