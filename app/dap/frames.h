#pragma once

#include "app/dap/stop_reporter.h"

namespace stopline::app::dap {

struct RankFrame {
    RankId rank{0};
    std::optional<mi::Frame> frame; ///< none if the rank has no process, or if the client names no frame
    bool innermost = true;          ///< of the program's frames
    replay::FrameId id = {};        ///< without `frame`, the selected one
};

/// Serves `stackTrace`, and numbers the frames. A number is never used again after its rank has moved.
class Frames : public QObject {
  public:
    Frames(Adapter& adapter, StopReporter& stops);

    /// Without an id, the shown rank's selected frame.
    [[nodiscard]] Result<RankFrame> find(const QJsonValue& frameId) const;

  private:
    Task<> stackTrace(Context& c, Request& request);
    [[nodiscard]] QJsonArray describeStack(const replay::RankView& view, const QVector<mi::Frame>& stack);
    [[nodiscard]] QJsonArray describeLastCall(const replay::RankView& view);
    [[nodiscard]] QJsonObject describe(const RankFrame& frame, QString name, const QString& file, int line);

    Adapter& m_adapter;
    std::map<int, RankFrame> m_frames;
    std::map<RankId, std::map<int, int>> m_ids; ///< by rank and FrameId::number()
    int m_lastId = 0;
};

} // namespace stopline::app::dap
