#pragma once

#include "replay/debugger/job/stored/guarded_ranks.h"
#include "replay/model/recording/recording_reader.h"

#include <QTemporaryFile>

#include <array>
#include <memory>

namespace stopline::replay {

class KeptProgram;
class SecondReplay;

/// One rank of a recording with its data log unpacked, ready to run without launcher and peers. It must be
/// held by a shared_ptr, as unpack() returns it.
class StoredRank final : public GuardedRanks, public std::enable_shared_from_this<StoredRank> {
  public:
    using GuardedRanks::GuardedRanks;

    /// Returns null and sets `error` if the recording has no usable log of the rank.
    static std::shared_ptr<const StoredRank> unpack(const QString& path, const RecordingFile& file,
                                                    const AloneOptions& options, QString& error);

    /// A sentence about a rank that has gone on after a difference.
    [[nodiscard]] static QString differenceText(RankId rank, const agent::ReplayStatus& status);

    [[nodiscard]] RankId rank() const { return RankId(m_options.rank); }
    [[nodiscard]] quint64 calls() const { return m_calls; }
    [[nodiscard]] std::vector<LoneRank> members() const override { return {{rank()}}; }
    void configureRank(RankId, agent::RankConfig& config) const override;
    /// Why the log ends before the rank did; empty if it is complete.
    [[nodiscard]] const QString& warning() const { return m_warning; }

  private:
    [[nodiscard]] LaunchSpec buildLaunch(RankId) const override;
    [[nodiscard]] QString unpackStreams(const QString& path, const StoredDataLog& log);
    [[nodiscard]] QString prepareLaunch(const RecordingFile& file, const RecordedRank& rank);
    void offerSecondReplay(const QString& path, const RecordingFile& file);

    using Streams = std::array<QTemporaryFile, trace::kDataStreams>;

    AloneOptions m_options;
    LaunchSpec m_launch;
    std::shared_ptr<Streams> m_streams = std::make_shared<Streams>();
    std::shared_ptr<SecondReplay> m_second;
    std::shared_ptr<const KeptProgram> m_kept;
    bool m_isSecond = false;
    quint64 m_calls = 0;
    QByteArray m_values;
    QString m_warning;
};

/// A path by which other processes open a temporary file. The file stays unnamed, so kill -9 leaves nothing.
[[nodiscard]] QString descriptorPath(const QTemporaryFile& file);

} // namespace stopline::replay
