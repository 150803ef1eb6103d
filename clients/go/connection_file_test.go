package coordinator

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const connectionText = "# orders\nurls = https://n1:7402\ntoken = secret\n" +
	"-----BEGIN CERTIFICATE-----\nAA==\n-----END CERTIFICATE-----\n"

func writeConnectionFile(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "orders.connection")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestConnectionFileAsWindowsSavesIt(t *testing.T) {
	file, err := readConnectionFile(writeConnectionFile(t, "\uFEFF"+strings.ReplaceAll(connectionText, "\n", "\r\n")))
	if err != nil || file != (connectionFile{urls: "https://n1:7402", token: "secret"}) {
		t.Fatal(file, err)
	}
}

func TestIncompleteConnectionFileIsNamedWithoutItsToken(t *testing.T) {
	for _, part := range []string{"urls", "token", "END"} {
		_, err := readConnectionFile(writeConnectionFile(t, strings.Replace(connectionText, part, "x", 1)))
		if err == nil || !strings.Contains(err.Error(), "is not a complete") || strings.Contains(err.Error(), "secret") {
			t.Error(part, err)
		}
	}
}

func TestTokenOfTheVariableIsNotSentToOtherNodes(t *testing.T) {
	t.Setenv("COORDINATOR_CONNECTION_FILE", writeConnectionFile(t, connectionText))
	t.Setenv("COORDINATOR_URLS", "")
	usesFile := func(given Member) bool {
		member, err := given.withConnectionFile()
		if err != nil {
			t.Fatal(err)
		}
		return member.ConnectionFile != ""
	}
	if !usesFile(Member{}) || usesFile(Member{Nodes: []string{"other:7402"}}) {
		t.Error("the variable must count only without nodes")
	}
	t.Setenv("COORDINATOR_URLS", "other:7402")
	if usesFile(Member{}) {
		t.Error("the variable must not count beside COORDINATOR_URLS")
	}
}
