#pragma once

#include "replay/debugger/session/api/uses.h"

#include <QPushButton>

namespace stopline::app {

class VariablesModel;

/// Appears below variables that are optimised out, and puts their last values into the model. During the
/// search it shows the progress, and cancels. VariablesDock creates it, and its Qt parent owns it.
class LastValuesButton : public QPushButton {
  public:
    using Access = replay::Uses<replay::NoticeApi, replay::PastValuesApi>;

    LastValuesButton(Access session, VariablesModel* model, QWidget* parent);

    /// Call it when the model has got the variables of this frame.
    void offer(RankId rank, replay::FrameId frame, const QVector<mi::Variable>& variables);
    /// Call it when the variables are no longer current. It ends a search.
    void withdraw();

  private:
    void search();
    void reset();

    Access m_session;
    VariablesModel* m_model;
    RankId m_rank{0};
    replay::FrameId m_frame;
    bool m_searching = false;
    TaskGroup m_search;
};

} // namespace stopline::app
