package io.tidemark.coordination.zookeeper;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Collection;
import org.apache.zookeeper.client.ConnectStringParser;
import org.apache.zookeeper.client.HostProvider;
import org.apache.zookeeper.client.StaticHostProvider;

/**
 * Starts a session at the member of ZooKeeper that runs on this machine, if there is one, so that the death of another machine does not
 * take the connection with it. Later attempts go round as usual: the local member may be the one that has failed.
 */
final class LocalMemberFirst implements HostProvider {
    private final HostProvider members;

    /** Used by the client's sending thread only. */
    private boolean started;

    LocalMemberFirst(String servers) {
        members = new StaticHostProvider(new ConnectStringParser(servers).getServerAddresses());
    }

    @Override
    public InetSocketAddress next(long spinDelayMs) {
        InetSocketAddress member = members.next(spinDelayMs);
        for (int left = members.size() - 1; !started && left > 0 && !isLocal(member); left--) {
            member = members.next(0);
        }
        started = true;
        return member;
    }

    @Override
    public int size() {
        return members.size();
    }

    @Override
    public void onConnected() {
        members.onConnected();
    }

    @Override
    public boolean updateServerList(Collection<InetSocketAddress> servers, InetSocketAddress current) {
        return members.updateServerList(servers, current);
    }

    private static boolean isLocal(InetSocketAddress member) {
        InetAddress address = member.getAddress();
        try {
            return address != null
                    && (address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null);
        } catch (SocketException e) {
            return false;
        }
    }
}
