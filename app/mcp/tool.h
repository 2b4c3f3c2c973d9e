// The declaration of a tool of `stopline mcp`.
#pragma once

#include "app/remote/run_protocol.h"

#include <vector>

namespace stopline::app {

struct ToolParameter {
    enum class Type { Text, Texts, Count, Flag };
    QStringView name;
    Type type;
    QStringView description;
    bool required = false;
};

/// The work for one call of a tool.
struct ToolPlan {
    RunRequest request{};
    /// The name of the run. It is empty for the only run, or for a new one without a given name.
    QString run{};
    int page = 1;
    QStringList serve{}; ///< Unless it is empty, `stopline serve` first starts the run with these arguments.
    QString directory{}; ///< The working directory of that command.
};

struct Tool {
    enum class Effect { ReadOnly, Harmless, Destructive };
    QStringView name;
    Effect effect;
    QStringView description;
    std::vector<ToolParameter> parameters; ///< The list omits `run`, which all tools have.
    /// The arguments have the declared types.
    Result<ToolPlan> (*translate)(const QJsonObject& arguments);

    /// Returns the tool's entry in tools/list.
    [[nodiscard]] QJsonObject declaration() const;
    /// The request of a read-only tool is read-only, which the run's server enforces.
    [[nodiscard]] Result<ToolPlan> plan(const QJsonObject& arguments) const;
};

[[nodiscard]] const std::vector<Tool>& assistantTools();
/// Returns the text that tells the assistant how to use the tools.
[[nodiscard]] QString assistantInstructions();

} // namespace stopline::app
