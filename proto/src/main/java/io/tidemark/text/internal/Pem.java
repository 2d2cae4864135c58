package io.tidemark.text.internal;

import java.io.ByteArrayInputStream;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/** The text of a PEM file. Errors name the file, never quote it, and have no cause that might. */
public final class Pem {
    private static final int MAX_FILE_BYTES = 1 << 20;
    private static final Pattern BINARY = Pattern.compile("0[\\x80-\\x83]|\\xfe\\xed\\xfe\\xed");

    private final String file;
    private final String text;

    private Pem(String file, String text) {
        this.file = file;
        this.text = text;
    }

    /** @param name what errors call it */
    public static Pem of(String name, String text) {
        return new Pem(name, text);
    }

    /** Whether it is DER, PKCS#12 or JKS instead. */
    public boolean isBinary() {
        return BINARY.matcher(text).lookingAt();
    }

    /** At least one, in the file's order. */
    public List<X509Certificate> certificates() throws IOException {
        List<X509Certificate> found = new ArrayList<>();
        try {
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            for (byte[] block : blocks("CERTIFICATE")) {
                found.add((X509Certificate) factory.generateCertificate(new ByteArrayInputStream(block)));
            }
        } catch (CertificateException e) {
            throw new IOException(file + " holds a damaged certificate");
        }
        if (found.isEmpty()) {
            throw new IOException(file + " holds no PEM certificate");
        }
        return List.copyOf(found);
    }

    /** The private key that belongs to {@code certificate}. */
    public PrivateKey key(X509Certificate certificate, Optional<String> password) throws IOException {
        List<byte[]> blocks = blocks("PRIVATE KEY");
        if (password.isPresent()) {
            for (byte[] block : blocks("ENCRYPTED PRIVATE KEY")) {
                blocks.add(decrypt(block, password.get()));
            }
        }
        if (blocks.size() != 1) {
            throw new IOException(
                    file + " must hold one unencrypted PKCS#8 key; openssl pkcs8 -topk8 -nocrypt converts others");
        }
        String algorithm = certificate.getPublicKey().getAlgorithm();
        try {
            PrivateKey key =
                    KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(blocks.getFirst()));
            Signature proof = Signature.getInstance(algorithm.equals("EC") ? "SHA256withECDSA" : "SHA256withRSA");
            proof.initSign(key);
            byte[] signature = proof.sign();
            proof.initVerify(certificate.getPublicKey());
            if (proof.verify(signature)) {
                return key;
            }
        } catch (GeneralSecurityException e) {
            throw new IOException(file + " holds no EC or RSA key that matches the certificate");
        }
        throw new IOException("the key in " + file + " belongs to another certificate");
    }

    private byte[] decrypt(byte[] block, String password) throws IOException {
        try {
            EncryptedPrivateKeyInfo key = new EncryptedPrivateKeyInfo(block);
            String scheme = key.getAlgName();
            Cipher cipher = Cipher.getInstance(scheme);
            cipher.init(
                    Cipher.DECRYPT_MODE,
                    SecretKeyFactory.getInstance(scheme).generateSecret(new PBEKeySpec(password.toCharArray())),
                    key.getAlgParameters());
            return key.getKeySpec(cipher).getEncoded();
        } catch (GeneralSecurityException | IOException e) {
            throw new IOException("the key in " + file + " has another password, or a cipher that Java lacks");
        }
    }

    private List<byte[]> blocks(String label) throws IOException {
        // Word processors replace hyphens with dashes, and the block must not be skipped for that.
        Matcher marker = Pattern.compile("[-[^\\p{Print}\\s]] ?(BEGIN|END) " + label + "(?! ?\\w)")
                .matcher(text);
        List<byte[]> blocks = new ArrayList<>();
        while (marker.find()) {
            int start = marker.end();
            if (!marker.group(1).equals("BEGIN")
                    || !marker.find()
                    || !marker.group(1).equals("END")) {
                throw new IOException(file + " is truncated: a BEGIN or END line is missing" + line(text, start));
            }
            // A PEM that was copied out of JSON has its line ends as escapes.
            String block = text.substring(start, marker.start()).replaceAll("\\\\[nr]", "");
            blocks.add(Base64Text.decodeMime(block)
                    .orElseThrow(
                            () -> new IOException(file + " is damaged: a block is not base64" + line(text, start))));
        }
        if (blocks.isEmpty() && isBinary()) {
            throw new IOException(file + " is DER, PKCS#12 or JKS, not PEM; convert it with openssl or keytool");
        }
        return blocks;
    }

    private static String line(String text, int end) {
        return " (line " + text.substring(0, end).lines().count() + ")";
    }

    /** PEM is ASCII, so dropping NUL bytes reads UTF-16 and UTF-32 too, even in a bundle of files with different encodings. */
    public static Pem read(Path file) throws IOException {
        byte[] content;
        try (InputStream in = Files.newInputStream(file)) {
            content = in.readNBytes(MAX_FILE_BYTES + 1);
        } catch (NoSuchFileException e) {
            throw new IOException("there is no file " + file);
        } catch (IOException e) {
            throw new IOException("cannot read " + file + ": " + e);
        }
        if (content.length > MAX_FILE_BYTES) {
            throw new IOException(file + " has more than " + MAX_FILE_BYTES + " bytes");
        }
        return new Pem(file.toString(), new String(content, StandardCharsets.ISO_8859_1).replace("\0", ""));
    }
}
