#pragma once

#include "app/dap/frames.h"
#include "app/script/variable_node.h"

namespace stopline::app::dap {

/// Serves scopes, variables and assignments. The values that it opens in a rank's gdb last for one stop. The
/// server owns it.
class Variables : public QObject {
  public:
    struct Place {
        RankFrame frame;
        QString expression;
    };
    enum class Purpose { Look, Hover, Copy };

    Variables(Adapter& adapter, StopReporter& stops, const Frames& frames);

    /// Gives the body of an `evaluate` response.
    Task<QJsonObject> evaluate(Context& c, Place place, Purpose purpose);
    /// Returns a child of a container that the client has listed.
    [[nodiscard]] Result<Place> placeOf(const QJsonValue& reference, const QString& name) const;
    /// Makes gdb read the open values again, after a command that may have assigned to them.
    Task<> refresh(Context& c);

  private:
    /// The object that a variablesReference stands for.
    struct Container {
        enum class Kind { Locals, Modules, LastValues, Value };

        Kind kind = Kind::Value;
        RankFrame frame;
        std::shared_ptr<VariableNode> node{}; ///< The node of a value.
        int length = 0;                       ///< The length of an array, or 0 if it is not known.
        int offset = 0; ///< The index of its first part, if it continues another container.
        std::map<QString, QString> expressions{}; ///< The expressions of the listed children, by name.
    };
    using Shared = std::shared_ptr<Container>;
    struct Opened {
        QStringList handles;
        std::vector<int> references;
    };

    Task<> scopes(Context& c, Request& request);
    Task<> variables(Context& c, Request& request);
    Task<> setVariable(Context& c, Request& request);
    Task<> setExpression(Context& c, Request& request);
    Task<> variableAt(Context& c, Request& request);

    Task<> listScope(Context& c, Shared scope);
    Task<> listLastValues(Context& c, RankFrame frame);
    Task<> listParts(Context& c, Shared whole, int start, int wanted);
    Task<QVector<mi::ValueTree>> readParts(Context& c, Shared whole, int first, int count);
    Task<> assign(Context& c, Place place, QString value);
    Task<Result<mi::ValueTree>> open(Context& c, Place place);
    Task<QJsonObject> describe(Context& c, RankFrame frame, mi::ValueTree value,
                               std::shared_ptr<VariableNode> whole);
    Task<int> lengthOf(Context& c, RankFrame frame, std::shared_ptr<VariableNode> node, int parts);
    Task<QString> previewOf(Context& c, RankId rank, QString handle);
    int add(Container container);
    [[nodiscard]] Result<Shared> find(const QJsonValue& reference) const;
    void release(RankId rank);

    replay::InspectorApi& m_inspector;
    const Frames& m_frames;
    std::map<int, Shared> m_containers;
    std::map<RankId, Opened> m_opened;
    int m_lastReference = 0;
};

} // namespace stopline::app::dap
