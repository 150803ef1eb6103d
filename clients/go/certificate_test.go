package coordinator

import (
	"bytes"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"math/big"
	"os"
	"path/filepath"
	"testing"
)

func TestOwnCertificateMayComeLast(t *testing.T) {
	must := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	var chain, lastCertificate, lastKey []byte
	for serial := int64(1); serial <= 3; serial++ {
		public, private, err := ed25519.GenerateKey(rand.Reader)
		must(err)
		template := &x509.Certificate{SerialNumber: big.NewInt(serial)}
		lastCertificate, err = x509.CreateCertificate(rand.Reader, template, template, public, private)
		must(err)
		lastKey, err = x509.MarshalPKCS8PrivateKey(private)
		must(err)
		chain = append(chain, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: lastCertificate})...)
	}
	chainFile, keyFile := filepath.Join(t.TempDir(), "chain"), filepath.Join(t.TempDir(), "key")
	must(os.WriteFile(chainFile, chain, 0o600))
	must(os.WriteFile(keyFile, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: lastKey}), 0o600))

	pair, err := loadChain(chainFile, keyFile)

	must(err)
	if len(pair.Certificate) != 3 || !bytes.Equal(pair.Certificate[0], lastCertificate) {
		t.Fatalf("got %d certificates, or the own one isn't the first", len(pair.Certificate))
	}
}
