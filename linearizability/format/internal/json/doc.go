// Package json makes history.Value of the tokens of encoding/json/jsontext, as a
// stream, with limits for size and depth. It decodes operations with Jepsen's
// field names directly to history.Event.
//
// It is strict (RFC 7493): repeated keys and invalid UTF-8 are errors. Object keys
// that are decimal integers become integers, since JSON writes maps with integer
// keys in this way. Other strings stay strings.
package json
