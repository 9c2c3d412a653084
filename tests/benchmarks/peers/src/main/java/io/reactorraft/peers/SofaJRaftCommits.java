package io.reactorraft.peers;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.entity.UserLog;
import io.reactorraft.benchmarks.load.Contender;
import io.reactorraft.benchmarks.load.Place;
import java.io.IOException;
import java.util.concurrent.CompletionStage;

/** One group of SOFAJRaft, whose committed commands are read one by one. It has no call that reads several, and none that waits. */
public final class SofaJRaftCommits implements Contender.Writes, Contender.Replays {
    private final SofaJRaftGroups member;

    public SofaJRaftCommits(Place place) throws IOException {
        member = new SofaJRaftGroups(place);
    }

    @Override
    public boolean leads() {
        return member.leadsGroup(0);
    }

    @Override
    public CompletionStage<?> write(byte[] command) {
        return member.write(0, command);
    }

    @Override
    public long replay(int entries) {
        Node node = member.node(0);
        long last = member.lastCommand(0);
        long commands = 0;
        for (long index = Math.max(0, last - entries); index < last; commands++) {
            UserLog command = node.readCommittedUserLog(index + 1);
            index = command.getIndex();
        }
        return commands;
    }
}
