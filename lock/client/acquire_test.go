package client

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/lock"
)

func TestAShortLocalWaitNeedsNoPoll(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		grants := make(chan lock.Grant, 1)
		p := &place{session: &session{}, notified: grants}
		want := lock.Grant{Token: 7}
		time.AfterFunc(lock.Tick, func() { grants <- want })
		require.Equal(t, want, p.awaitNotification(t.Context()))
		require.Zero(t, p.awaitNotification(t.Context()), "without a grant, the caller goes on to poll")
	})
}
