#pragma once

#include "replay/debugger/session/reading/call_notes.h"
#include "replay/debugger/session/search/operation/search_operation.h"

namespace stopline::replay {

/// Reads the past of the session's own ranks with queries that give way to all others. The view that has
/// asked ScanApi for it owns it, and must destroy it before the session.
class BackgroundReader : public RunReader {
  public:
    BackgroundReader(const RankTable& ranks, const SearchOperation& search)
        : m_ranks(ranks), m_search(search) {}

    Task<CallNotes> readCall(CallQuestion question) override;
    Task<FileVisits> countLines(QString file, QString source, QVector<RankId> ranks,
                                std::map<RankId, seek::ScanRange> ranges) override;

    // The analyses override these.
    [[nodiscard]] bool hasGoodRun() const override { return false; }
    Task<CallNotes> compareCall() override;
    Task<std::shared_ptr<const Implementations>> visitGoodRun(RankId rank) override;

  protected:
    /// The question and the results of one readCall().
    struct ReadCall {
        CallQuestion question;
        seek::CallReading reading;
        CallNotes notes;
    };

    [[nodiscard]] const ReadCall& lastCall() const { return m_last; }
    /// The answer's error ends the task.
    Task<seek::Answer> ask(RankId rank, seek::Query query) const;
    [[nodiscard]] static Error noGoodRun();
    template <typename Data>
    static Result<Data> dataOfAnswer(const seek::Answer& answer) {
        if (std::optional<Data> data = answer.result.as<Data>()) {
            return *std::move(data);
        }
        return failure(QObject::tr("a rank sent an answer that cannot be read"));
    }

  private:
    Task<seek::Answer> countIn(RankId rank, seek::CountRequest request) const;

    const RankTable& m_ranks;
    const SearchOperation& m_search;
    ReadCall m_last;
};

} // namespace stopline::replay
