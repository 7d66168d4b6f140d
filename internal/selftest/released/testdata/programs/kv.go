package main

// This program is a node of the kv service. It must use only the API of 20c9781.

import (
	"flag"
	"io"
	"log"
	"log/slog"

	"github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/replicated"
)

// service logs each snapshot that it restores, as tenet-kv does.
type service struct{ *client.Service }

func (s service) Restore(r io.Reader) error {
	defer log.Print("loaded the snapshot")
	return s.Service.Restore(r)
}

func main() {
	config := replicated.Flags(flag.CommandLine)
	flag.Parse()
	config.Logger, config.SnapshotBytes, config.SegmentBytes = slog.Default(), 1<<20, 4<<20
	ctx, s := lifetime(), service{client.NewService()}
	node, err := replicated.Start(ctx, s, *config)
	exitOn(err)
	remote, err := replicated.Dial(ctx, []string{config.Peers[config.ID]}, replicated.ClientConfig{})
	exitOn(err)
	for path, l := range map[string]client.Log{"/local": s.At(node), "/remote": remote} {
		handle(path+"/do", l.Do)
		handle(path+"/query", l.Query)
	}
	go serve()
	exitOn(node.Wait(ctx))
}
