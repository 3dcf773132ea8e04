package io.dotkv.tls;

import io.dotkv.kernel.system.PrivateFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;

/** Reads and writes certificates and private keys as PEM. Errors name the file, and never quote it. */
public final class PemFiles {
    private static final int MAX_BYTES = 1 << 20;
    private static final Pattern PKCS_8 = Pattern.compile("-----BEGIN PRIVATE KEY-----([^-]*)-----END");

    private PemFiles() {}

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
        Matcher usual = PKCS_8.matcher(text);
        try {
            PrivateKey key = KeyFactory.getInstance(certificate.getPublicKey().getAlgorithm())
                    .generatePrivate(new PKCS8EncodedKeySpec(
                            usual.find() ? Base64.getMimeDecoder().decode(usual.group(1)) : toPkcs8(text)));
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

    /** Only for the older formats, since BouncyCastle takes long to load. */
    private static byte[] toPkcs8(String text) throws IOException {
        PEMParser parser = new PEMParser(new StringReader(text));
        for (Object each = parser.readObject(); each != null; each = parser.readObject()) {
            if (each instanceof PEMKeyPair pair) {
                return pair.getPrivateKeyInfo().getEncoded();
            }
        }
        throw new IOException("no key");
    }

    static String signatureAlgorithm(PrivateKey key) {
        return key.getAlgorithm().equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA";
    }

    static String text(PrivateKey key) {
        return text("PRIVATE KEY", key.getEncoded());
    }

    static String text(String label, byte[] der) {
        return "-----BEGIN " + label + "-----\n"
                + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der) + "\n-----END " + label + "-----\n";
    }

    /** Replaces a file in one step. Only its owner can read it. */
    static void write(Path file, String text) throws IOException {
        Path folder = Objects.requireNonNull(file.toAbsolutePath().getParent());
        PrivateFiles.createFolders(folder);
        Path next = Files.createTempFile(folder, ".", null);
        Files.writeString(next, text, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }
}
