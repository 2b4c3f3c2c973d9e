// Runs a script inside the real window, with pictures.
#pragma once

#include "app/script/batch.h"

#include <QObject>

namespace stopline::app {

class MainWindow;

class WindowScript : public QObject, public WindowVerbs {
    Q_OBJECT
  public:
    /// `directory` is made when it does not exist; empty: the current one.
    WindowScript(MainWindow* window, const QString& directory, QObject* parent = nullptr);

    QString screenshot(const QString& name) override;
    QString select(replay::CallRef call) override;
    QString resize(int width, int height) override;
    QString axis(const QString& name) override;
    QString style(const QString& name) override;
    QString dock(const QString& name) override;
    void inspect(const QString& verb, const QString& text, const QVector<RankId>& ranks) override;
    ScriptedDiagram* diagram() override;
    void mapSources(const QString& from, const QString& to) override;
    [[nodiscard]] const QStringList& pictures() const { return m_pictures; } ///< paths saved so far

  private:
    MainWindow* m_window;
    QString m_directory;
    QStringList m_pictures;
};

/// Lets the window load stack and variables, complete the diagram and paint. The wait is bounded.
void settleWindow(MainWindow* window);

} // namespace stopline::app
