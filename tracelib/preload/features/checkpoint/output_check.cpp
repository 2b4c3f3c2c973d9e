#include "tracelib/preload/features/checkpoint/output_check.h"

#include "tracelib/preload/base/agent_access.h"
#include "tracelib/preload/base/kernel.h"
#include "tracelib/preload/logs/data/probe.h"

#include <cstdio>
#include <fcntl.h>
#include <stdio_ext.h>
#include <sys/mman.h>
#include <sys/stat.h>

namespace stopline::preload {

using trace::LiveOutput;

namespace {

bool redirectStream(std::size_t stream, long file) {
    const bool done = file >= 0 && kernel(SYS_dup3, file, stream + 1, 0) >= 0;
    kernel(SYS_close, file);
    return done;
}

} // namespace

std::int64_t OutputCheck::collected(std::size_t stream) const {
    struct stat status {};
    const std::uint64_t inode = m_cursors[stream].inode;
    return inode != 0 && kernel(SYS_fstat, stream + 1, &status) == 0 && status.st_ino == inode &&
                   status.st_nlink == 0
               ? status.st_size
               : -1;
}

void OutputCheck::beforeCheckpoint(trace::DataControl& data) {
    data.output.stdoutAddress = reinterpret_cast<std::uint64_t>(stdout);
    for (std::size_t i = 0; i < LiveOutput::kStreams; ++i) {
        const LiveOutput::Stream& live = data.output.streams[i];
        struct stat status {};
        m_connected[i] = m_cursors != nullptr
                             ? collected(i) >= 0
                             : live.descriptor != 0 && kernel(SYS_fstat, i + 1, &status) == 0 &&
                                   status.st_dev == live.device && status.st_ino == live.inode;
    }
}

void OutputCheck::start(const trace::DataControl& data, trace::ReplayControl& replay) {
    m_live = &data.output;
    m_cursors = replay.verify.order.verifier == 0 ? replay.output : nullptr; // it would change the buffering
    for (std::size_t i = 0; m_cursors != nullptr && i < LiveOutput::kStreams; ++i) {
        if (m_connected[i] && m_copies[i] == nullptr) {
            const long copy = reopenDescriptor(data.agent, m_live->streams[i].descriptor, O_RDONLY);
            m_copies[i] = static_cast<const char*>(
                copy < 0 ? nullptr : mapAside(copy, LiveOutput::kMostBytes, PROT_READ));
            kernel(SYS_close, copy);
        }
        if (m_connected[i] && m_copies[i] != nullptr &&
            redirectStream(i, kernel(SYS_memfd_create, "stopline-output", 0))) {
            struct stat status {};
            kernel(SYS_fcntl, i + 1, F_SETFL, O_APPEND);
            kernel(SYS_fstat, i + 1, &status);
            m_cursors[i].inode = status.st_ino;
        }
    }
}

void OutputCheck::unbuffer() const {
    // In a file that the program has put in its place, early flushes would change the result of ftell.
    if (m_cursors != nullptr && __flbf(stdout) == 0 && collected(0) >= 0 && ftrylockfile(stdout) == 0) {
        makeStdoutLineBuffered();
        funlockfile(stdout);
    }
}

void OutputCheck::compare(CallReplayer& replayer, std::uint64_t call) {
    for (std::size_t i = 0; m_cursors != nullptr && i < LiveOutput::kStreams; ++i) {
        trace::OutputCursor& cursor = m_cursors[i];
        const std::int64_t size = collected(i);
        if (size > toWord(LiveOutput::kMostBytes)) {
            redirectStream(i, kernel(SYS_openat, AT_FDCWD, "/dev/null", O_WRONLY));
            continue;
        }
        for (std::uint64_t before = UINT64_MAX; toWord(cursor.compared) < size && cursor.compared != before &&
                                                call <= m_live->throughCall.load() && !replayer.differs();) {
            before = cursor.compared;
            const long got = kernel(SYS_pread64, i + 1, m_chunk, sizeof m_chunk, before);
            if (const auto line = cursor.compare({m_chunk, static_cast<std::size_t>(std::max(got, 0L))},
                                                 {m_copies[i], m_live->streams[i].length.load()})) {
                replayer.noteDifference(trace::kOtherOutput, static_cast<int>(line->size()), line->data());
            }
        }
    }
}

} // namespace stopline::preload
