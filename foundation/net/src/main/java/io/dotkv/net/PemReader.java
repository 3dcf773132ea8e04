package io.dotkv.net;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads certificates, private keys and tokens from files. Errors name the file, and never quote it. */
public final class PemReader {
    private static final int MAX_BYTES = 1 << 20;
    private static final Pattern KEY = Pattern.compile("-----BEGIN (RSA |EC )?PRIVATE KEY-----([^-]*)-----END");
    private static final int SEQUENCE = 0x30;
    private static final int OCTET_STRING = 0x04;
    private static final byte[] VERSION_0 = {0x02, 0x01, 0x00};

    private PemReader() {}

    /** The text of a small file, without byte order marks. It is UTF-8, or UTF-16 as PowerShell writes it. */
    public static String read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_BYTES);
            boolean isUtf16 = bytes.length > 0 && (bytes[0] == (byte) 0xFF || bytes[0] == (byte) 0xFE);
            return new String(bytes, isUtf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8).replace("\uFEFF", "");
        } catch (NoSuchFileException e) {
            throw new IOException(file + " does not exist", e);
        } catch (IOException e) {
            throw new IOException(file + " cannot be read; is it a file that this user may read?", e);
        }
    }

    /** At least one. */
    public static List<X509Certificate> certificates(Path file) throws IOException {
        return certificates(read(file), file.toString());
    }

    /** At least one; errors name the source. */
    public static List<X509Certificate> certificates(String text, String source) throws IOException {
        try {
            List<X509Certificate> all = CertificateFactory.getInstance("X.509")
                    .generateCertificates(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)))
                    .stream()
                    .map(X509Certificate.class::cast)
                    .toList();
            if (all.isEmpty()) {
                throw new IOException(source + " has no certificate");
            }
            return all;
        } catch (CertificateException e) {
            throw new IOException(source + " has no valid certificate in PEM", e);
        }
    }

    /** The key of this certificate, in PKCS #8, PKCS #1 or SEC 1. */
    public static PrivateKey key(Path file, X509Certificate certificate) throws IOException {
        String text = read(file);

        try {
            PrivateKey key = KeyFactory.getInstance(certificate.getPublicKey().getAlgorithm())
                    .generatePrivate(new PKCS8EncodedKeySpec(pkcs8(text, certificate)));
            Signature signature = Signature.getInstance(signatureAlgorithm(key));
            signature.initSign(key);
            byte[] signed = signature.sign();
            signature.initVerify(certificate.getPublicKey());
            if (!signature.verify(signed)) {
                throw new GeneralSecurityException("another key");
            }
            return key;
        } catch (GeneralSecurityException | IOException | IllegalArgumentException | IllegalStateException e) {
            throw new IOException(file + " is not the unencrypted EC or RSA key of its certificate", e);
        }
    }

    /** PKCS #8 wraps the older formats, with the algorithm that the certificate's public key begins with. */
    private static byte[] pkcs8(String text, X509Certificate certificate) throws IOException {
        Matcher pem = KEY.matcher(text);
        if (!pem.find()) {
            throw new IOException("no key");
        }
        byte[] key = Base64.getMimeDecoder().decode(pem.group(2));
        if (pem.group(1) == null) {
            return key;
        }
        byte[] info = certificate.getPublicKey().getEncoded();
        int start = 2 + (info[1] < 0 ? info[1] & 0x7F : 0);
        byte[] algorithm = Arrays.copyOfRange(info, start, start + 2 + info[start + 1]);
        return der(SEQUENCE, VERSION_0, algorithm, der(OCTET_STRING, key));
    }

    private static byte[] der(int tag, byte[]... parts) {
        int size = Stream.of(parts).mapToInt(part -> part.length).sum();
        int sizeBytes = size < 0x80 ? 0 : (Integer.SIZE - Integer.numberOfLeadingZeros(size) + 7) / 8;
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        out.write(sizeBytes == 0 ? size : 0x80 | sizeBytes);
        for (int at = sizeBytes - 1; at >= 0; at--) {
            out.write(size >>> (8 * at));
        }
        Stream.of(parts).forEach(out::writeBytes);
        return out.toByteArray();
    }

    public static String signatureAlgorithm(PrivateKey key) {
        return key.getAlgorithm().equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA";
    }
}
