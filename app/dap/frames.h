#pragma once

#include "app/dap/stop_reporter.h"

namespace stopline::app::dap {

/// A rank and one of its frames, as a request names them.
struct RankFrame {
    RankId rank{0};
    /// It is empty if the rank has no process, or if the client names no frame.
    std::optional<mi::Frame> frame;
    bool innermost = true;   ///< It is true for the innermost of the program's frames.
    replay::FrameId id = {}; ///< Without `frame`, this is the selected frame.
};

/// Serves `stackTrace`, and numbers the frames. A number is never used again after its rank has moved. The
/// server owns it.
class Frames : public QObject {
  public:
    Frames(Adapter& adapter, StopReporter& stops);

    /// Without an id, it returns the shown rank's selected frame.
    [[nodiscard]] Result<RankFrame> find(const QJsonValue& frameId) const;

  private:
    Task<> stackTrace(Context& c, Request& request);
    [[nodiscard]] QJsonArray describeStack(const replay::RankView& view, const QVector<mi::Frame>& stack);
    [[nodiscard]] QJsonArray describeLastCall(const replay::RankView& view);
    [[nodiscard]] QJsonObject describe(const RankFrame& frame, QString name, const QString& file, int line);

    Adapter& m_adapter;
    std::map<int, RankFrame> m_frames;
    std::map<RankId, std::map<int, int>> m_ids; ///< It is indexed by rank and FrameId::number().
    int m_lastId = 0;
};

} // namespace stopline::app::dap
