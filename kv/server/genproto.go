//go:build genproto

package server

// Pebble's dependencies require a genproto from before that module was split,
// which makes gRPC's imports ambiguous. This import is never built. It keeps a
// later version in go.mod.
import _ "google.golang.org/genproto/protobuf/field_mask"
