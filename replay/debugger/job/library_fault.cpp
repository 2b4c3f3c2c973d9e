#include "replay/debugger/job/library_fault.h"

#include "gdbmi/base/processor/processor.h"
#include "gdbmi/gdb/gdb_session.h"
#include "replay/debugger/job/rank_process.h"
#include "replay/model/describe/signals.h"

#include <csignal>

namespace stopline::replay {

void askFaultyPart(RankProcess& rank, const std::function<void(trace::LibraryPart)>& done) {
    const int signal = rank.view().why == StopWhy::Signal ? signalOfName(rank.lastStop().signalName) : 0;
    const quint64 base = rank.view().past ? 0 : rank.link()->status().libraryBase;
    if (base == 0 || (signal != SIGSEGV && signal != SIGBUS && signal != SIGILL && signal != SIGFPE)) {
        done(trace::LibraryPart::None);
        return;
    }
    // No code runs in a rank that has crashed far from the library.
    constexpr quint64 kMostLibraryBytes = 8 << 20;
    const QString command =
        QStringLiteral(
            "with language c -- thread apply %1 -q printf \"%d\\n\", "
            "(unsigned long)$pc - %2 < %3 || %5 - %2 < %3 ? "
            "((long (*)(long, long, long, long, long, long))stopline_faulty_part)(%4, $_siginfo.si_code, "
            "(long)$_siginfo._sifields._sigfault.si_addr, (long)$pc, (long)$sp, (long)%6) : 0")
            .arg(rank.thread())
            .arg(base)
            .arg(kMostLibraryBytes)
            .arg(signal)
            .arg(QLatin1StringView(processor::kReturnAddress), QLatin1StringView(processor::kLink));
    rank.gdb()->console(command, [done](const Result<QString>& answer) {
        const uint part = answer ? answer.value().trimmed().toUInt() : 0;
        done(part < trace::kFaultWords.size() ? trace::LibraryPart(part) : trace::LibraryPart::None);
    });
}

} // namespace stopline::replay
