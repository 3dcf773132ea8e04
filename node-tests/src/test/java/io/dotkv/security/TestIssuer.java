package io.dotkv.security;

import io.dotkv.tls.CertificateAuthority;
import io.dotkv.tls.TlsFiles;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.HexFormat;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** A certificate with its key, as other tools make them: with counted serial numbers, and their own key identifiers. */
record TestIssuer(X509Certificate certificate, KeyPair key) {
    static final byte[] KEY_ID = HexFormat.of().parseHex("0123456789abcdef");

    static Instant inAYear() {
        return Instant.now().plus(Duration.ofDays(365));
    }

    static TestIssuer root(String name, long serial) throws Exception {
        KeyPair key = CertificateAuthority.newKey();
        X500Name own = new X500Name("CN=" + name);
        return signed(
                builder(own, name, serial, key, inAYear())
                        .addExtension(Extension.basicConstraints, true, new BasicConstraints(true))
                        .addExtension(Extension.subjectKeyIdentifier, false, new SubjectKeyIdentifier(KEY_ID)),
                key.getPrivate(),
                key);
    }

    TestIssuer intermediate(String name, long serial) throws Exception {
        return intermediate(name, serial, CertificateAuthority.newKey(), inAYear());
    }

    TestIssuer intermediate(String name, long serial, KeyPair own, Instant end) throws Exception {
        return signed(
                builder(name(), name, serial, own, end)
                        .addExtension(Extension.basicConstraints, true, new BasicConstraints(true)),
                key.getPrivate(),
                own);
    }

    /** @param who such as node/n1 or user/web */
    TestIssuer issue(String who, long serial) throws Exception {
        return issue(who, serial, CertificateAuthority.newKey(), inAYear());
    }

    TestIssuer issue(String who, long serial, KeyPair own, Instant end) throws Exception {
        GeneralName[] names = {
            new GeneralName(GeneralName.uniformResourceIdentifier, "spiffe://shop/" + who),
            new GeneralName(GeneralName.iPAddress, "127.0.0.1")
        };
        return signed(
                builder(name(), who, serial, own, end)
                        .addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names)),
                key.getPrivate(),
                own);
    }

    /** Writes this as a folder of certificates, with these in ca.crt, and those after the own one in tls.crt. */
    Path writeTo(Path folder, String trusted, TestIssuer... presented) throws Exception {
        Files.deleteIfExists(folder.resolve(TlsFiles.ROOTS));
        TlsFiles.write(folder, trusted, pem(this) + pem(presented), key.getPrivate());
        return folder;
    }

    static String pem(TestIssuer... all) throws Exception {
        StringBuilder text = new StringBuilder();
        for (TestIssuer each : all) {
            text.append("-----BEGIN CERTIFICATE-----\n")
                    .append(Base64.getMimeEncoder().encodeToString(each.certificate.getEncoded()))
                    .append("\n-----END CERTIFICATE-----\n");
        }
        return text.toString();
    }

    private X500Name name() {
        return X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded());
    }

    private static X509v3CertificateBuilder builder(
            X500Name issuer, String subject, long serial, KeyPair key, Instant end) {
        return new JcaX509v3CertificateBuilder(
                issuer,
                BigInteger.valueOf(serial),
                Date.from(Instant.now().minus(Duration.ofDays(1))),
                Date.from(end),
                new X500Name("CN=" + subject),
                key.getPublic());
    }

    private static TestIssuer signed(X509v3CertificateBuilder builder, PrivateKey signer, KeyPair own)
            throws Exception {
        return new TestIssuer(
                new JcaX509CertificateConverter()
                        .getCertificate(builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(signer))),
                own);
    }
}
