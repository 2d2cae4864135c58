package io.tidemark.kafkatests.kerberos;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Set;
import javax.security.auth.Subject;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.auth.kerberos.KerberosTicket;
import org.apache.kerby.kerberos.kerb.KrbException;
import org.apache.kerby.kerberos.kerb.common.EncryptionUtil;
import org.apache.kerby.kerberos.kerb.crypto.EncryptionHandler;
import org.apache.kerby.kerberos.kerb.type.KerberosTime;
import org.apache.kerby.kerberos.kerb.type.ad.AuthorizationData;
import org.apache.kerby.kerberos.kerb.type.ad.AuthorizationDataEntry;
import org.apache.kerby.kerberos.kerb.type.ad.AuthorizationType;
import org.apache.kerby.kerberos.kerb.type.ap.ApOptions;
import org.apache.kerby.kerberos.kerb.type.ap.ApReq;
import org.apache.kerby.kerberos.kerb.type.ap.Authenticator;
import org.apache.kerby.kerberos.kerb.type.base.EncryptionKey;
import org.apache.kerby.kerberos.kerb.type.base.KeyUsage;
import org.apache.kerby.kerberos.kerb.type.base.PrincipalName;
import org.apache.kerby.kerberos.kerb.type.base.TransitedEncoding;
import org.apache.kerby.kerberos.kerb.type.base.TransitedEncodingType;
import org.apache.kerby.kerberos.kerb.type.ticket.EncTicketPart;
import org.apache.kerby.kerberos.kerb.type.ticket.Ticket;
import org.apache.kerby.kerberos.kerb.type.ticket.TicketFlags;

/** A ticket for {@code kafka/localhost} that the test's KDC would not issue on request. It lasts for an hour. */
final class MadeTicket {
    private static final String SERVICE = "kafka/localhost";

    private final String name;
    private final String realm;
    private final EncryptionKey sessionKey = EncryptionHandler.random2Key(Kdc.AES);
    private final Ticket ticket = new Ticket();

    /** @param groupBytes in place of the groups that Active Directory adds */
    MadeTicket(Kdc kdc, String name, String realm, int startsInHours, int groupBytes) throws KrbException {
        this.name = name;
        this.realm = realm;
        TransitedEncoding transited = new TransitedEncoding();
        transited.setTrType(TransitedEncodingType.DOMAIN_X500_COMPRESS);
        transited.setContents(new byte[0]);
        AuthorizationData groups = new AuthorizationData();
        groups.add(new AuthorizationDataEntry(AuthorizationType.AD_WIN2K_PAC, new byte[groupBytes]));
        EncTicketPart part = new EncTicketPart();
        part.setFlags(new TicketFlags());
        part.setKey(sessionKey);
        part.setCname(new PrincipalName(name));
        part.setCrealm(realm);
        part.setTransited(transited);
        part.setAuthTime(inHours(startsInHours));
        part.setStartTime(inHours(startsInHours));
        part.setEndTime(inHours(startsInHours + 1));
        part.setAuthorizationData(groups);
        ticket.setSname(new PrincipalName(SERVICE));
        ticket.setRealm(Kdc.REALM);
        ticket.setEncryptedEncPart(EncryptionUtil.seal(part, kdc.key(SERVICE), KeyUsage.KDC_REP_TICKET));
    }

    private static KerberosTime inHours(int hours) {
        return KerberosTime.now().extend(Duration.ofHours(hours).toMillis());
    }

    /** A client that holds the ticket, and takes it for valid. */
    Subject holder() throws IOException {
        KerberosTicket held = new KerberosTicket(
                ticket.encode(),
                new KerberosPrincipal(name + "@" + realm),
                new KerberosPrincipal(SERVICE + "@" + Kdc.REALM),
                sessionKey.getKeyData(),
                Kdc.AES.getValue(),
                null,
                inHours(0).getValue(),
                inHours(0).getValue(),
                inHours(1).getValue(),
                null,
                null);
        return new Subject(false, Set.of(), Set.of(), Set.of(held));
    }

    /** The first token of a client whose clock is an hour ahead. */
    byte[] skewedToken() throws KrbException, IOException {
        Authenticator authenticator = new Authenticator();
        authenticator.setAuthenticatorVno(5);
        authenticator.setCname(new PrincipalName(name));
        authenticator.setCrealm(realm);
        authenticator.setCtime(inHours(1));
        authenticator.setCusec(0);
        ApReq request = new ApReq();
        request.setApOptions(new ApOptions());
        request.setTicket(ticket);
        request.setEncryptedAuthenticator(EncryptionUtil.seal(authenticator, sessionKey, KeyUsage.AP_REQ_AUTH));
        byte[] body = request.encode();
        byte[] mechanismAndId = HexFormat.of().parseHex("06092a864886f7120102020100");
        int length = mechanismAndId.length + body.length;
        return ByteBuffer.allocate(Integer.BYTES + length)
                .putInt(0x6082_0000 | length)
                .put(mechanismAndId)
                .put(body)
                .array();
    }
}
