#pragma once

#include <QJsonObject>
#include <QObject>

namespace stopline::replay {
class SessionParts;
}

namespace stopline::app {

/// Keeps the breakpoints and groups of a program in the settings, for the window and the prompt.
class ProgramMemory : public QObject {
  public:
    ProgramMemory(replay::SessionParts& parts, QObject* parent);
    /// Replaces those of the previous program. Returns how many breakpoints were restored.
    int setProgram(const QString& path);

  private:
    [[nodiscard]] QJsonObject current() const;
    void save();

    replay::SessionParts& m_parts;
    QString m_key; ///< empty while there is no program
    QJsonObject m_saved;
};

} // namespace stopline::app
