package io.dotkv.tls;

import com.google.common.net.InetAddresses;
import io.dotkv.net.CertificateName;
import io.dotkv.net.PemReader;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.bc.BcX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * Issues certificates with P-256 keys. Its folder has {@code ca.key}, and {@code ca.crt} with its own certificate
 * first. Immutable.
 */
public final class CertificateAuthority {
    /** The file of the key. */
    public static final String KEY = "ca.key";

    private static final Duration CLOCK_SKEW = Duration.ofHours(1);
    private static final SecureRandom RANDOM = new SecureRandom();

    private final X509Certificate certificate;
    private final PrivateKey key;

    /** Reads the folder. */
    public CertificateAuthority(Path folder) throws IOException {
        certificate = PemReader.certificates(folder.resolve(TlsFiles.ROOTS)).getFirst();
        key = PemReader.key(folder.resolve(KEY), certificate);
    }

    /** Writes the folder of a new authority. */
    public static void create(Path folder, String cluster, Duration validity) throws IOException {
        var _ = CertificateName.of(cluster, true, "any");
        KeyPair pair = newKey();
        X500Name name = subject(cluster, "DotKV CA " + HexFormat.of().toHexDigits(RANDOM.nextInt()));
        X509v3CertificateBuilder builder = builder(name, name, pair.getPublic(), validity, newSerial())
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
                .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
        PemFiles.write(folder.resolve(TlsFiles.ROOTS), sign(builder, pair.getPrivate()));
        PemFiles.write(folder.resolve(KEY), PemFiles.text(pair.getPrivate()));
    }

    public static KeyPair newKey() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has P-256", e);
        }
    }

    /** The organization in its certificate; empty if there is none. */
    public String cluster() {
        RDN[] organizations = name().getRDNs(BCStyle.O);
        return organizations.length == 0
                ? ""
                : organizations[0].getFirst().getValue().toString();
    }

    private X500Name name() {
        return X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded());
    }

    /**
     * A certificate in PEM. Only that of a node is valid for a server. Refuses a malformed host with an
     * {@link IllegalArgumentException}.
     */
    public String issue(CertificateName name, List<String> hosts, PublicKey subjectKey, Duration validity)
            throws IOException {
        return issue(name, hosts, subjectKey, validity, newSerial());
    }

    /** The same with a serial number. */
    public String issue(
            CertificateName name, List<String> hosts, PublicKey subjectKey, Duration validity, BigInteger serial)
            throws IOException {
        GeneralName[] names = Stream.concat(
                        Stream.of(new GeneralName(GeneralName.uniformResourceIdentifier, name.uri())),
                        hosts.stream().map(CertificateAuthority::host))
                .toArray(GeneralName[]::new);
        ExtendedKeyUsage usage = name.isNode()
                ? new ExtendedKeyUsage(
                        new KeyPurposeId[] {KeyPurposeId.id_kp_clientAuth, KeyPurposeId.id_kp_serverAuth})
                : new ExtendedKeyUsage(KeyPurposeId.id_kp_clientAuth);
        return sign(
                builder(name(), subject(name.cluster(), name.name()), subjectKey, validity, serial)
                        .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                        .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                        .addExtension(Extension.extendedKeyUsage, false, usage)
                        .addExtension(Extension.authorityKeyIdentifier, false, new AuthorityKeyIdentifier(keyId()))
                        .addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names)),
                key);
    }

    /** The one that its certificate states. Tools derive it in different ways, and verifiers compare the bytes. */
    private byte[] keyId() throws IOException {
        byte[] stated = certificate.getExtensionValue(Extension.subjectKeyIdentifier.getId());
        return (stated == null
                        ? idOf(certificate.getPublicKey())
                        : SubjectKeyIdentifier.getInstance(JcaX509ExtensionUtils.parseExtensionValue(stated)))
                .getKeyIdentifier();
    }

    private static GeneralName host(String host) {
        if (InetAddresses.isInetAddress(host)) {
            return new GeneralName(GeneralName.iPAddress, host);
        }
        if (!host.matches("(\\*\\.)?[A-Za-z0-9][A-Za-z0-9.-]{0,252}")) {
            throw new IllegalArgumentException("'" + host + "' is no host name and no IP address; omit the port");
        }
        return new GeneralName(GeneralName.dNSName, host);
    }

    private static X500Name subject(String cluster, String name) {
        return new X500NameBuilder()
                .addRDN(BCStyle.O, cluster)
                .addRDN(BCStyle.CN, name)
                .build();
    }

    private static SubjectKeyIdentifier idOf(PublicKey key) {
        return new BcX509ExtensionUtils()
                .createSubjectKeyIdentifier(SubjectPublicKeyInfo.getInstance(key.getEncoded()));
    }

    private static X509v3CertificateBuilder builder(
            X500Name issuer, X500Name subject, PublicKey key, Duration validity, BigInteger serial) throws IOException {
        Instant now = Instant.now();
        return new JcaX509v3CertificateBuilder(
                        issuer, serial, Date.from(now.minus(CLOCK_SKEW)), Date.from(now.plus(validity)), subject, key)
                .addExtension(Extension.subjectKeyIdentifier, false, idOf(key));
    }

    private static String sign(X509v3CertificateBuilder builder, PrivateKey key) throws IOException {
        try {
            return PemFiles.text(
                    "CERTIFICATE",
                    builder.build(new JcaContentSignerBuilder(PemReader.signatureAlgorithm(key)).build(key))
                            .getEncoded());
        } catch (OperatorCreationException e) {
            throw new IOException("the key of the CA cannot sign", e);
        }
    }

    private static BigInteger newSerial() {
        return new BigInteger(127, RANDOM);
    }
}
