#include "replay/debugger/job/stored/hang_watch.h"

#include "gdbmi/base/process/runtime_files.h"
#include "gdbmi/base/process/threads.h"
#include "gdbmi/debuginfo/function_labels.h"
#include "gdbmi/debuginfo/process_image.h"
#include "gdbmi/debuginfo/statements.h"

#include <sys/syscall.h>

namespace stopline::replay {

using namespace Qt::StringLiterals;
using namespace std::chrono_literals;

namespace {

/// In rising order of the hope that they give.
enum class ThreadActivity : std::uint8_t { Blocked, Sleeping, Working };

/// The main one first.
std::vector<int> threadsOfProcess(int pid) {
    std::vector<int> threads{pid};
    std::ranges::remove_copy(process::threadsOf(pid), std::back_inserter(threads), pid);
    return threads;
}

/// A wait for input, output or another process counts as work.
ThreadActivity activityOfThread(int thread) {
    const process::ThreadWait wait = process::ThreadWait::of(thread);
    if (wait.call == SYS_futex) {
        return wait.isTimedFutexWait() ? ThreadActivity::Sleeping : ThreadActivity::Blocked;
    }
    return wait.call == SYS_clock_nanosleep || wait.call == SYS_nanosleep ? ThreadActivity::Sleeping
                                                                          : ThreadActivity::Working;
}

/// The innermost line of the program, or else the innermost file outside the runtimes.
QString placeOfThread(debuginfo::ProcessImage& image, int thread) {
    QString library;
    for (const CodeAddress address : debuginfo::sampleStack(thread)) {
        const std::uint64_t code = address.value() - 1;
        const std::string path = image.fileAt(code);
        const QString file = QFileInfo(QString::fromStdString(path)).fileName();
        if (process::isLibcFile(path) || process::isPreloadedFile(path) || process::isOpenMpFile(path)) {
            continue;
        }
        const debuginfo::CodeLine innermost = image.lineAt(code).value_or(debuginfo::CodeLine());
        std::vector<debuginfo::CodeLine> lines = innermost.callers;
        lines.insert(lines.begin(), innermost);
        for (const debuginfo::CodeLine& one : lines) {
            if (one.line != 0 && !debuginfo::isLibrarySource(one.file)) {
                return u"%1 (%2:%3)"_s.arg(QString::fromStdString(debuginfo::functionLabel(one.function)),
                                           QFileInfo(QString::fromStdString(one.file)).fileName(),
                                           QString::number(one.line));
            }
        }
        library = library.isEmpty() ? file : library;
    }
    return library;
}

QString placesOfThreads(int pid) {
    constexpr qsizetype kMostPlaces = 4;
    debuginfo::ProcessImage image;
    image.map(pid);
    QStringList places;
    for (const int thread : threadsOfProcess(pid)) {
        if (const QString place = placeOfThread(image, thread); !place.isEmpty() && !places.contains(place)) {
            places << place;
        }
    }
    return places.isEmpty() ? QString() : u" in "_s + places.mid(0, kMostPlaces).join(u" and "_s);
}

} // namespace

std::optional<HangWatch::Report> HangWatch::look(int pid, quint64 calls) {
    constexpr auto kPatience = 5s;
    constexpr auto kLongestSilence = 30s;
    if (std::exchange(m_calls, calls) != calls) {
        m_silence = {};
        return std::nullopt;
    }
    ThreadActivity busiest = ThreadActivity::Blocked;
    for (const int thread : threadsOfProcess(pid)) {
        busiest = std::max(busiest, activityOfThread(thread));
    }
    ++m_silence.looks;
    m_silence.sleeping += busiest != ThreadActivity::Working ? 1 : 0;
    m_silence.blocked = busiest == ThreadActivity::Blocked ? m_silence.blocked + 1 : 0;
    const auto outlastsJob = [&](int looks) {
        return m_recorded > 0s && looks * kLookInterval > kPatience + 2 * m_recorded;
    };
    const QString remedy = QObject::tr(" Debug the replay with `stopline open FILE --rank N`.");
    if (m_silence.blocked * kLookInterval > kPatience) {
        return Report{QObject::tr("hangs in the replay: all its threads wait%1.").arg(placesOfThreads(pid)) +
                          remedy,
                      true};
    }
    if (outlastsJob(m_silence.sleeping) && 2 * m_silence.sleeping > m_silence.looks) {
        return Report{
            QObject::tr("hangs in the replay: it has slept%1 for longer than the whole job took. It may "
                        "poll a shared window without MPI_Win_sync.")
                    .arg(placesOfThreads(pid)) +
                remedy,
            true};
    }
    const auto silence = m_silence.looks * kLookInterval;
    if (m_silence.looks > 4 * m_toldLooks && (outlastsJob(m_silence.looks) || silence > kLongestSilence)) {
        m_toldLooks = m_silence.looks;
        return Report{QObject::tr("is still running%1, %2 s after its last MPI call.")
                          .arg(placesOfThreads(pid), QString::number(silence / 1s)),
                      false};
    }
    return std::nullopt;
}

} // namespace stopline::replay
