//go:build extended

package main

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/detector/gossip"
)

func TestALineArrives(t *testing.T) {
	defer goleak.VerifyNone(t)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	seed, err := gossip.Start(gossip.Config{Cluster: "chat", Listen: "127.0.0.1:0"})
	require.NoError(t, err)
	defer func() { require.NoError(t, seed.Close()) }()
	messages := seed.Messages(ctx)
	require.NoError(t, chat(ctx, "ada", "127.0.0.1:0", seed.Self().Addr, false, strings.NewReader("hello\n")))
	var got gossip.Message
	for got = range messages {
		cancel()
	}
	require.Equal(t, gossip.Message{From: "ada", Payload: []byte("hello")}, got)
}
