package message_test

import (
	"encoding/hex"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/peerversion"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/message"
)

// notifications has each kind, with its bytes in hexadecimal.
var notifications = []struct {
	message message.Notification
	tagged  string
}{
	{message.PauseHellos{}, "0b"},
	{message.ResumeHellos{}, "0c"},
	{message.Abandoned{}, "0d"},
	{message.Remaining(time.Millisecond), "0ee807"},
	{message.Ping(300), "0fac02"},
	{message.RunLength(16), "1010"},
	{message.Running{7, 300}, "1107ac02"},
	{message.Running(nil), "11"},
	{message.Founders{1: "a", 2: "b"}, "12010161020162"},
	{message.Comparison("text"), "130474657874"},
	{message.ClockQuery{}, "14"},
	{message.Clock(300), "15ac02"},
	{message.AppliedQuery(300), "16ac02"},
	{message.AppliedReport{Confirmed: 1, Applied: 2, Reason: "r", Failed: true}, "170102017201"},
}

func toHex(m machine.Data) string { return hex.EncodeToString(m.AppendTo(nil)) }

func fromHex(t *testing.T, text string) (any, error) {
	b, err := hex.DecodeString(text)
	require.NoError(t, err)
	return message.Decode(b)
}

func TestEachNotificationHasItsOwnTag(t *testing.T) {
	for _, n := range notifications {
		require.Equal(t, n.tagged, toHex(message.For(peerversion.Latest, n.message)), "%v", n.message)
		decoded, err := fromHex(t, n.tagged)
		require.NoError(t, err)
		require.Equal(t, n.message, decoded)
	}
}

func TestInvalidNotifications(t *testing.T) {
	for name, text := range map[string]string{
		"an unknown tag":           "18",
		"content after a pause":    "0b00",
		"a ping without a time":    "0f",
		"half a request ID":        "11ac",
		"half a founder":           "1201",
		"a reason above its limit": "1701028108" + strings.Repeat("72", 1025) + "01",
	} {
		_, err := fromHex(t, text)
		require.Error(t, err, name)
	}
}
