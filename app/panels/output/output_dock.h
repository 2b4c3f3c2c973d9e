// Output of the ranks, tagged and filtered, and a line of input.
#pragma once

#include "app/panels/output/output_log.h"
#include "replay/debugger/session/api/uses.h"

#include <QAction>
#include <QDockWidget>
#include <QSet>

#include <memory>
#include <optional>

class QLineEdit;
class QPlainTextEdit;

namespace stopline::app {

class FutureOutput;

class OutputDock : public QDockWidget {
    Q_OBJECT
  public:
    using Access = replay::Uses<replay::NoticeApi, replay::RankApi, replay::JobApi, replay::SearchApi,
                                replay::ControlApi, replay::RecordingApi, replay::CheckpointApi>;

    OutputDock(Access session, QWidget* parent = nullptr);
    [[nodiscard]] OutputLog* log() const { return m_log; }
    [[nodiscard]] QString shownText() const;
    /// As typed into the fields: ranks "0-3,7" (empty: all) and a text that lines must contain.
    void setFilter(const QString& ranks, const QString& text);

  protected:
    void changeEvent(QEvent* event) override;
    bool eventFilter(QObject* watched, QEvent* event) override;

  private:
    void append(int from);
    void rebuild();
    void readFilter();
    [[nodiscard]] bool matches(const OutputLine& line) const;
    /// `number` counts the completed lines since the output was cleared.
    void appendLine(const OutputLine& line, int number = -1);
    void goToLine(int number);
    void followPlaces();
    /// Dims those of the visible lines that lie in the future.
    void dim();
    void showBorder();

    Access m_session;
    OutputLog* m_log;
    QPlainTextEdit* m_view;
    QLineEdit* m_ranks;
    QLineEdit* m_text;
    QAction* m_stdout;
    QAction* m_stderr;
    QLineEdit* m_input;
    std::optional<QSet<int>> m_wanted; ///< nullopt: all ranks
    std::shared_ptr<FutureOutput> m_future;
    bool m_follows = true; ///< the view stays at the last line
};

} // namespace stopline::app
