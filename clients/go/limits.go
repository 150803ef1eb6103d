package coordinator

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"regexp"
	"strings"
	"time"
	"unicode"
	"unicode/utf16"
)

const maxText = 256 // in UTF-16 units, as a node counts

var (
	namePattern     = regexp.MustCompile(`^[A-Za-z0-9._:-]([A-Za-z0-9._:/-]*[A-Za-z0-9._:-])?$`)
	labelPattern    = regexp.MustCompile(`^[A-Za-z0-9._/-]{1,63}$`)
	resourcePattern = regexp.MustCompile(`^[A-Za-z0-9._~:/?#@!$&'()*+,;=%\[\]-]{0,256}$`)
)

// validate returns an error for a value that a node could never accept.
func (m Member) validate() error {
	const nameRule = "of [A-Za-z0-9._:/-] without a slash at either end"
	switch {
	case len(m.Pool) > 253 || !namePattern.MatchString(m.Pool):
		return invalid("Pool", "1 to 253 "+nameRule, m.Pool)
	case len(m.Instance) > 128 || !namePattern.MatchString(m.Instance):
		return invalid("Instance", "1 to 128 "+nameRule, m.Instance)
	case textLength(m.Address) > maxText:
		return invalid("Address", "at most 256 characters", m.Address)
	case m.Priority < -1_000_000 || m.Priority > 1_000_000:
		return invalid("Priority", "from -1000000 to 1000000", m.Priority)
	case m.Spread && (m.Priority < -999 || m.Priority > 999):
		return invalid("Priority", "from -999 to 999 with Spread", m.Priority)
	case m.LeaseTTL != 0 && (m.LeaseTTL < time.Second || m.LeaseTTL > 3*time.Hour):
		return invalid("LeaseTTL", "from 1 s to 3 h", m.LeaseTTL)
	case len(m.Labels) > 16:
		return invalid("the number of Labels", "at most 16", len(m.Labels))
	case !resourcePattern.MatchString(m.SignedTokensFor):
		return invalid("SignedTokensFor", "at most 256 characters that are allowed in a URI", m.SignedTokensFor)
	case m.ProgressDeadline != 0 && m.ProgressDeadline < time.Millisecond:
		return invalid("ProgressDeadline", "at least 1 ms, or 0 for none", m.ProgressDeadline)
	}
	for key, value := range m.Labels {
		if !labelPattern.MatchString(key) {
			return invalid("the key of a label", "1 to 63 of [A-Za-z0-9._/-]", key)
		}
		if textLength(value) > maxText {
			return invalid("label "+key, "at most 256 characters", value)
		}
	}
	return nil
}

// sentPriority returns the priority that the cluster receives.
func (m Member) sentPriority() int {
	if !m.Spread {
		return m.Priority
	}
	digest := sha256.Sum256([]byte(m.Pool + " " + m.Instance))
	return m.Priority*1000 - int(binary.BigEndian.Uint32(digest[:])%1000)
}

func invalid(field, rule string, value any) error {
	return fmt.Errorf("%w: %s must be %s, was %.300q", ErrRejected, field, rule, fmt.Sprint(value))
}

// shortened returns a reason that a node accepts. It often is the text of an error, so it is never refused.
func shortened(reason string) string {
	var line strings.Builder
	length := 0
	for _, character := range strings.Join(strings.Fields(reason), " ") {
		if !unicode.IsPrint(character) {
			character = '?'
		}
		if length += textLength(string(character)); length > maxText {
			break
		}
		line.WriteRune(character)
	}
	if length == 0 {
		return "no reason given"
	}
	return line.String()
}

func textLength(text string) int { return len(utf16.Encode([]rune(text))) }
