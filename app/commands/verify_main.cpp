#include "app/commands/verify_main.h"

#include "app/batch/exit_codes.h"
#include "app/commands/record_main.h"
#include "app/commands/replay_main.h"
#include "app/commands/terminal_consent.h"
#include "replay/debugger/files/store_setup.h"
#include "replay/debugger/job/launch/replay_launch.h"
#include "replay/debugger/job/stored/alone_run.h"
#include "replay/debugger/job/verdicts.h"
#include "replay/debugger/link/rewind_state.h"
#include "replay/protocol/digest_protocol.h"
#include "replay/protocol/positional.h"
#include "replay/protocol/untyped_names.h"

#include <QEventLoop>
#include <QVersionNumber>

#include <unordered_map>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

using verify::Digest;
using verify::Verdict;

std::unordered_map<quint64, quint64> hashesOf(const Digest& digest) {
    std::unordered_map<quint64, quint64> hashes;
    for (const Digest::Piece& piece : digest.pieces) {
        hashes[piece.key] = piece.hash;
    }
    return hashes;
}

/// Runs one rank alone, up to three times, and compares its hashes with the stored ones.
class StoredRankVerifier {
  public:
    StoredRankVerifier(const QString& path, const replay::RecordingFile& file, replay::AloneOptions options)
        : m_path(path), m_file(file), m_options(std::move(options)) {}

    Verdict run() {
        const replay::StoredDataLog& log = m_file.ranks[std::size_t(m_options.rank)].data;
        const std::string& stored = log.digest;
        if (stored.empty() && log.limit != trace::DataLimit::None) {
            return impossible(agent::RewindState().explain(log.limit).toStdString());
        }
        const std::optional<Digest> recorded = positional::decode<Digest>(stored);
        if (!recorded || recorded->version != Digest::kVersion) {
            return impossible(stored.empty()
                                  ? "has no stored hashes: it did not reach MPI_Finalize, or an earlier "
                                    "Stopline has recorded it (record it again with --data=all)"
                                  : "has stored hashes that this Stopline cannot read");
        }
        m_hasHashes = !recorded->pieces.empty();
        const std::optional<Digest> plain = replay({});
        if (!plain) {
            return {m_hasDiverged ? Verdict::State::Differs : Verdict::State::Impossible,
                    m_problem.toStdString()};
        }
        const std::string sign = m_sign.toStdString();
        Verdict verdict = m_hasHashes ? judge(*recorded, *plain) : judgeWithoutHashes(*recorded, *plain);
        if (verdict.state != Verdict::State::Differs && !sign.empty() && !comesFromUnsetBytes()) {
            return {Verdict::State::Differs, sign};
        }
        return verdict;
    }

  private:
    static Verdict impossible(const std::string& reason) { return {Verdict::State::Impossible, reason}; }

    static constexpr std::uint8_t kFill = 0xa5;

    /// The memory of an interpreter gets no hashes in any run.
    static Verdict judgeWithoutHashes(const Digest& recorded, const Digest& plain) {
        return {plain.gap == recorded.gap ? Verdict::State::Verified : Verdict::State::Impossible,
                recorded.gap};
    }

    /// A replay that fills unset memory accepts the data in which it finds such bytes, as in padding. The
    /// program may rely on new heap blocks being zero.
    bool comesFromUnsetBytes() {
        return (replay({kFill, true, {}}) || replay({kFill, false, {}})) && m_sign.isEmpty();
    }

    Verdict judge(const Digest& recorded, const Digest& plain) {
        const auto replayed = hashesOf(plain);
        std::vector<std::uint64_t> differing;
        std::size_t compared = 0;
        for (const Digest::Piece& piece : recorded.pieces) {
            if (const auto found = replayed.find(piece.key); found != replayed.end()) {
                ++compared;
                if (found->second != piece.hash) {
                    differing.push_back(piece.key);
                }
            }
        }
        Verdict verdict{Verdict::State::Verified};
        if (!differing.empty()) {
            std::ranges::sort(differing);
            const std::size_t left = nameDifferences(replayed, differing, verdict);
            if (isInconclusive(verdict, left, compared)) {
                return impossible("has other hashes in " + std::to_string(left) + " of " +
                                  std::to_string(compared) +
                                  " pieces, which have no debug information and may depend on addresses: " +
                                  verdict.variables.front().name);
            }
        }
        if (verdict.state == Verdict::State::Verified && 2 * compared < recorded.pieces.size()) {
            return impossible("has other variables in the replay; the program may have been rebuilt");
        }
        return verdict.state == Verdict::State::Verified && !recorded.gap.empty() ? impossible(recorded.gap)
                                                                                  : verdict;
    }

    /// A rank that runs alone has its blocks at other addresses, which changes the order in hash tables and
    /// the rests of old pointers. Without types, a few such pieces cannot be told from a difference.
    static bool isInconclusive(const Verdict& verdict, std::size_t differing, std::size_t compared) {
        constexpr std::size_t kPiecesPerArtefact = 500;
        return !verdict.variables.empty() && differing * kPiecesPerArtefact <= compared &&
               std::ranges::all_of(verdict.variables, verify::isUntyped, &verify::Variable::name);
    }

    /// A piece has unset bytes if filling them changes it, and changes it in the same way twice. Returns the
    /// number of the others.
    std::size_t nameDifferences(const std::unordered_map<quint64, quint64>& plain,
                                const std::vector<std::uint64_t>& differing, Verdict& verdict) {
        verify::DigestOrder order{kFill, true, differing};
        std::optional<Digest> first = replay(order);
        for (; !first && order.fill != 0; first = replay(order)) { // the program relies on unset memory
            order.fill = std::exchange(order.fillsHeap, false) ? kFill : 0;
        }
        const std::optional<Digest> second = first ? replay(order) : std::nullopt;
        if (!second) {
            verdict = {Verdict::State::Differs,
                       "has other hashes, and a further replay " + m_problem.toStdString()};
            return differing.size();
        }
        auto once = hashesOf(*first);
        auto twice = hashesOf(*second);
        std::size_t left = 0;
        for (const std::uint64_t key : differing) {
            const auto name = std::ranges::find(second->names, key, &Digest::Name::key);
            if (once[key] != plain.at(key) && once[key] == twice[key]) {
                continue;
            }
            const Verdict piece{Verdict::State::Differs,
                                "has other hashes",
                                {},
                                {},
                                {},
                                {},
                                {},
                                {},
                                {},
                                name != second->names.end() ? name->variables
                                                            : std::vector<verify::Variable>()};
            if (name == second->names.end() || !name->variables.empty()) {
                verdict = replay::mergedVerdict(std::vector{verdict, piece});
                ++left;
            }
        }
        return left;
    }

    /// Nothing if the rank does not reach MPI_Finalize.
    std::optional<Digest> replay(const verify::DigestOrder& order) {
        const auto stored = replay::StoredRank::unpack(m_path, m_file, m_options, m_problem);
        QTemporaryFile exchange;
        const std::string asked = positional::encode(order);
        if (!stored || !exchange.open() || exchange.write(asked.data(), qint64(asked.size())) < 0 ||
            !exchange.flush()) {
            m_problem = u"cannot be replayed: "_s + (stored ? exchange.errorString() : m_problem);
            return std::nullopt;
        }
        const auto lease = privateFiles(m_path, m_file, stored->launch().workingDirectory);
        replay::AloneRun run(stored, replay::replayLayerSettings(lease.get()));
        run.setHidden({{QString::fromLatin1(verify::kDigestVariable), replay::descriptorPath(exchange)}});
        run.watchForHang(std::chrono::nanoseconds(m_file.took));
        QObject::connect(&run, &replay::AloneRun::waits, &say);
        QEventLoop loop;
        QStringList said;
        QObject::connect(&run, &replay::AloneRun::said, &loop,
                         [&said](const QString& text) { said << text; });
        QObject::connect(&run, &replay::AloneRun::finished, &loop, &QEventLoop::quit);
        if (const QString error = run.start(QByteArray::fromStdString(m_file.input)); !error.isEmpty()) {
            said << error;
        } else {
            loop.exec();
        }
        m_sign = run.difference();
        QFile answer(replay::descriptorPath(exchange));
        const std::string bytes = answer.open(QIODevice::ReadOnly) ? answer.readAll().toStdString() : asked;
        const std::optional<Digest> digest =
            bytes != asked ? positional::decode<Digest>(bytes) : std::nullopt;
        m_hasDiverged = !digest && run.hasDiverged();
        m_problem = digest ? QString::fromStdString(digest->gap)
                           : u"does not reach MPI_Finalize in the replay. "_s + said.join(u' ');
        m_problem.chop(m_problem.endsWith(u'.') ? 1 : 0);
        return digest && (!digest->pieces.empty() || !m_hasHashes) ? digest : std::nullopt;
    }

    const QString& m_path;
    const replay::RecordingFile& m_file;
    replay::AloneOptions m_options;
    QString m_problem; ///< of the last replay; completes "rank N ..."
    QString m_sign;    ///< of a difference in that replay, likewise
    bool m_hasDiverged = false;
    bool m_hasHashes = true;
};

/// Completes "is verified ...".
QString scopeWithoutVariables(const replay::RecordingFile& file, const Verdict& verdict) {
    const QVersionNumber firstWithWrittenData(0, 6);
    const QString version = QString::fromStdString(file.stopline);
    const QString reason = QString::fromStdString(verdict.reason);
    if (QVersionNumber::fromString(version) >= firstWithWrittenData) {
        return u"in its calls, messages, output and files; it "_s + reason;
    }
    return u"in its calls and messages; it %1. Its output and files were not compared, because Stopline %2 "
           u"stored no hashes of them"_s.arg(reason, version);
}

} // namespace

int runVerify(const CommandLine& line) {
    replay::RecordingFile file;
    const std::string unreadable = replay::readRecordingFile(QFile::encodeName(line.openFile).toStdString(),
                                                             file, replay::BlocksIn::File);
    if (!unreadable.empty()) {
        say(u"%1 cannot be opened: %2."_s.arg(line.openFile, QString::fromStdString(unreadable)));
        return kScriptFailed;
    }
    replay::AloneOptions options = line.alone;
    options.rank = std::max(line.alone.rank, 0);
    options.ignoreSends = true; // other data then only marks the replay
    QString error;
    const auto first = replay::StoredRank::unpack(line.openFile, file, options, error);
    if (!first) {
        say(error);
        return kScriptFailed;
    }
    TerminalConsent consent;
    if (!first->consent().requestNow(first->launchLine())) {
        return kScriptFailed;
    }
    bool verified = true;
    for (const int end = line.alone.rank < 0 ? file.rankCount() : options.rank + 1; options.rank < end;
         ++options.rank) {
        const Verdict verdict = StoredRankVerifier(line.openFile, file, options).run();
        verified = verified && verdict.state == Verdict::State::Verified;
        const bool isPartial = verdict.state == Verdict::State::Verified && !verdict.reason.empty();
        const QString scope = isPartial ? scopeWithoutVariables(file, verdict) : u"at MPI_Finalize"_s;
        std::printf("[%d] %s\n", options.rank, replay::verdictText(verdict, scope).toUtf8().constData());
        std::fflush(stdout);
    }
    return verified ? 0 : kScriptFailed;
}

} // namespace stopline::app
