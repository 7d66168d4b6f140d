//go:build extended

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/tenet-go/tenet/replicated"
)

// This is the counterpart of the driver in internal/selftest/remedies, which cannot import
// this module. It runs processes in real time, because most advice is about flags and files.

// A remedy is one row of the table. That package reads advice and manual from the source, and
// checks them against the messages and pages. So they must be string literals.
type remedy struct {
	name string
	// advice has a part of each message that cause must provoke.
	advice []string
	// manual has the sentences of the operator's pages that follow obeys.
	manual []quote

	// flags are passed to every start.
	flags []string
	https bool

	// cause brings about the condition, in a cluster of three that has acknowledged writes.
	cause func(*site)
	// follow does what the advice says, and nothing else.
	follow func(*site)
	// harmless causes the nearest condition that must not get the advice, and ends it.
	harmless func(*site)
}

// A quote is a part of a page below docs.
type quote struct{ page, text string }

func TestRemedies(t *testing.T) {
	for _, r := range remedies {
		t.Run(r.name+"/followed", func(t *testing.T) {
			s := newSite(t, r)
			r.cause(s)
			for _, advice := range r.advice {
				retryUntil(t, "the advice is given", func(context.Context) error {
					if !strings.Contains(s.transcript(), advice) {
						return fmt.Errorf("no message has %q, and the calls got %q", advice, s.refusals)
					}
					return nil
				})
			}
			r.follow(s)
			s.checkArrival()
		})
		if len(r.advice) == 0 {
			continue
		}
		t.Run(r.name+"/harmless", func(t *testing.T) {
			s := newSite(t, r)
			r.harmless(s)
			s.checkArrival()
			for _, advice := range r.advice {
				require.NotContains(t, s.transcript(), advice)
			}
		})
	}
}

// A site is the machines of one story.
type site struct {
	t   *testing.T
	row remedy
	// m has the three founders, and then the machines that were added.
	m []*etcdProcess
	// ids has the member IDs of the founders.
	ids []uint64

	writes       int
	acknowledged []string
	// refusals has the errors of the operator's calls and commands.
	refusals []string
	// snapshot is the file of saveSnapshot, and saved has its writes.
	snapshot string
	saved    []string
}

func newSite(t *testing.T, r remedy) *site {
	t.Parallel()
	s := &site{t: t, row: r}
	for range 3 {
		s.newMachine()
	}
	for _, m := range s.m {
		m.initialCluster = initialClusterOf(s.m...)
	}
	s.start(s.m...)
	s.write(s.m...)
	for _, m := range s.m {
		status, err := m.client().Status(s.ctx(), m.clientURL)
		require.NoError(t, err)
		s.ids = append(s.ids, status.Header.MemberId)
	}
	return s
}

func (s *site) newMachine() *etcdProcess {
	m := planMembers(s.t, 1)[0]
	m.name = fmt.Sprint("m", len(s.m))
	if s.row.https {
		m.peerURL = strings.Replace(m.peerURL, "http:", "https:", 1)
	}
	s.m = append(s.m, m)
	return m
}

// ctx returns the context for one call.
func (s *site) ctx() context.Context {
	ctx, cancel := context.WithTimeout(s.t.Context(), longestWait)
	s.t.Cleanup(cancel)
	return ctx
}

func (s *site) launch(m *etcdProcess, flags ...string) {
	// The strict check would delay each addition until all members have been connected for a while.
	usual := []string{"--strict-reconfig-check=false", "--heartbeat-interval=50", "--election-timeout=500"}
	m.launch(slices.Concat(usual, s.row.flags, flags)...)
}

func (s *site) start(members ...*etcdProcess) {
	for _, m := range members {
		s.launch(m)
	}
	for _, m := range members {
		m.awaitReady()
	}
}

func (s *site) kill(members ...*etcdProcess) {
	for _, m := range members {
		m.kill()
	}
}

// failToStart starts a member that refuses to start, or stops soon afterwards.
func (s *site) failToStart(m *etcdProcess, flags ...string) {
	s.launch(m, flags...)
	retryUntil(s.t, m.name+" has exited", func(context.Context) error {
		if m.running() {
			return errors.New("it still runs")
		}
		return nil
	})
}

func (s *site) running() []*etcdProcess {
	return slices.DeleteFunc(slices.Clone(s.m), func(m *etcdProcess) bool { return !m.running() })
}

// write makes one acknowledged write through each of these members.
func (s *site) write(members ...*etcdProcess) {
	for _, m := range members {
		s.writes++
		key := fmt.Sprint("write/", s.writes)
		putKey(s.t, m.client(), key)
		s.acknowledged = append(s.acknowledged, key)
	}
}

// refused requires that a step has failed. Its error may give advice.
func (s *site) refused(err error) {
	s.t.Helper()
	require.Error(s.t, err)
	s.refusals = append(s.refusals, err.Error())
}

// transcript returns all that an operator could have read.
func (s *site) transcript() string {
	text := strings.Join(s.refusals, "\n")
	for _, m := range s.m {
		text += strings.ReplaceAll(m.logged(), `\"`, `"`)
	}
	return text
}

// join is "etcdctl member add", and a start with the settings that it prints.
func (s *site) join(m *etcdProcess) {
	client := s.running()[0].client()
	retryUntil(s.t, m.name+" is added", func(ctx context.Context) error {
		_, err := client.MemberAdd(ctx, []string{m.peerURL})
		return err
	})
	m.initialCluster = initialClusterOf(append(s.running(), m)...)
	s.launch(m, "--initial-cluster-state=existing")
	m.awaitReady()
}

// wipe stands for a lost disk, and for an operator who empties a data directory.
func (s *site) wipe(m *etcdProcess) { require.NoError(s.t, os.RemoveAll(m.dir)) }

// overwrite replaces the content of files in a data directory. They must exist.
func (s *site) overwrite(m *etcdProcess, names ...string) {
	for _, name := range names {
		require.FileExists(s.t, filepath.Join(m.dir, name))
		require.NoError(s.t, os.WriteFile(filepath.Join(m.dir, name), []byte("{"), 0o600))
	}
}

func (s *site) delete(m *etcdProcess, names ...string) {
	for _, name := range names {
		require.NoError(s.t, os.RemoveAll(filepath.Join(m.dir, name)))
	}
}

// checkArrival is the end of every story. The cluster consists of the members that run.
func (s *site) checkArrival() {
	s.write(s.running()...)
	// The steps below could complete a remedy that has left something undone.
	s.checkHealth()

	for _, m := range s.running() {
		m.kill()
		s.start(m)
		s.write(m)
	}
	added := s.newMachine()
	s.join(added)
	s.write(added)
	s.checkHealth()
}

// checkHealth requires that each member has exactly the acknowledged writes, and no problem.
func (s *site) checkHealth() {
	for _, m := range s.running() {
		client := m.client()
		var keys []string
		retryUntil(s.t, m.name+" is read", func(ctx context.Context) error {
			response, err := client.Get(ctx, "write/", clientv3.WithPrefix())
			if err != nil {
				return err
			}
			for _, pair := range response.Kvs {
				keys = append(keys, string(pair.Key))
			}
			return nil
		})
		require.ElementsMatch(s.t, s.acknowledged, keys, m.name)
		retryUntil(s.t, m.name+" reports no problem", func(ctx context.Context) error { return s.problemOf(ctx, m, client) })
	}
}

func (s *site) problemOf(ctx context.Context, m *etcdProcess, client *clientv3.Client) error {
	// The page fails while there is an alarm.
	if _, err := fetchPage(ctx, m.metrics, "/health"); err != nil {
		return err
	}
	list, err := client.MemberList(ctx)
	if err != nil {
		return err
	}
	if len(list.Members) != len(s.running()) {
		return fmt.Errorf("%d members run, but the list is %v", len(s.running()), list.Members)
	}
	if s.row.https {
		return nil // FetchStatus cannot dial a port with --peer-auto-tls
	}
	status, err := replicated.FetchStatus(ctx, strings.TrimPrefix(m.peerURL, "http://"), replicated.ClientConfig{})
	if err != nil {
		return err
	}
	if problems := status.Problems(); len(problems) > 0 {
		return fmt.Errorf("%q", problems)
	}
	return nil
}
