#include "app/panels/frames/last_values_button.h"

#include "app/panels/frames/variables_model.h"
#include "replay/debugger/session/api/last_value_api.h"
#include "replay/debugger/session/api/past_values_api.h"

#include <QPointer>

namespace stopline::app {

LastValuesButton::LastValuesButton(Access session, VariablesModel* model, QWidget* parent)
    : QPushButton(parent), m_session(session), m_model(model) {
    setObjectName(QStringLiteral("lastValues"));
    setToolTip(tr("Replay this call, and show the last value of each variable that is optimised out"));
    setSizePolicy(QSizePolicy::Ignored, QSizePolicy::Fixed);
    hide();
    connect(this, &QPushButton::clicked, this, [this] { m_searching ? reset() : search(); });
}

void LastValuesButton::offer(RankId rank, replay::FrameId frame, const QVector<mi::Variable>& variables) {
    reset();
    m_rank = rank;
    m_frame = frame;
    setVisible(replay::hasOptimisedOut(variables));
}

void LastValuesButton::withdraw() {
    reset();
    hide();
}

void LastValuesButton::reset() {
    if (std::exchange(m_searching, false)) {
        m_session.pastValues().lastValues().cancel(m_rank);
    }
    m_search.cancel();
    setText(tr("Find last values"));
}

void LastValuesButton::search() {
    m_searching = true;
    setText(tr("Cancel the search"));
    const auto showProgress = [self = QPointer(this)](const QString& text) {
        if (self && self->m_searching) {
            self->setText(tr("Cancel (%1)").arg(text));
        }
    };
    m_search.start(m_session.pastValues().lastValues().find(m_rank, m_frame, {}, showProgress),
                   [this](const Result<replay::OptimisedVariables>& found) {
                       m_searching = false;
                       reset();
                       if (!found) {
                           m_session.notices().say(replay::Severity::Warning,
                                                   tr("No last values: %1").arg(found.error().text));
                           return;
                       }
                       m_model->setLastValues(found.value());
                       const QVector<replay::LastValue>& all = found.value().last;
                       const auto known =
                           std::ranges::count_if(all, [](const auto& one) { return !one.value.isEmpty(); });
                       setText(tr("Found %1 of %2 last values").arg(known).arg(all.size()));
                       for (const QString& note : found.value().notes) {
                           m_session.notices().say(replay::Severity::Info, tr("Last values: %1").arg(note));
                       }
                   });
}

} // namespace stopline::app
