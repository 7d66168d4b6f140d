// Package shardtest explores transactions across shards, whose drivers may be slow
// or die, and holds them to their specification.
//
//   - config.go: [Config] and [System], what is explored; models.go: [Models], the
//     configurations that have a TLA+ model of the same name
//   - protocol.go, shard.go, client.go, message.go: the nodes. A shard is a
//     shard.State and a client a shard.Driver: the code that users run, without its
//     logs and goroutines
//   - ghost.go, properties.go, serial.go: who begins when, what must hold, and what
//     must be seen
//   - abstraction.go: from worlds to states of spec/shard/Shard.tla
//   - evidence.go, planted.go: all of it for tools, and bugs that the properties
//     find
package shardtest
