package dev.coordinator.text.internal;

import java.io.CharConversionException;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/** Decoder of all text that users write: UTF-8, or UTF-16 with a byte-order mark, in which PowerShell saves files. */
public final class TextDecoder {

    private TextDecoder() {}

    /**
     * Returns the text of a file without its byte-order marks, of which joined files have several. Invalid bytes become
     * U+FFFD: they do no harm in a comment, and the parser rejects them elsewhere.
     *
     * @throws CharConversionException for another encoding of Unicode; the message continues the file's name
     */
    public static String decode(byte[] bytes) throws CharConversionException {
        String text = new String(bytes, charsetOf(ByteBuffer.wrap(bytes)));
        if (text.indexOf('\0') >= 0) {
            throw new CharConversionException(
                    "is binary, UTF-32, or UTF-16 without a byte-order mark. Save it as UTF-8 text");
        }
        return text.replaceAll("(?m)^\uFEFF+", "");
    }

    public static Charset charsetOf(ByteBuffer bytes) {
        int mark = bytes.remaining() < 2 ? 0 : bytes.getChar(bytes.position());
        return mark == 0xFEFF || mark == 0xFFFE ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
    }
}
