// Finds what some values depend on, on all ranks. See resources/docs/internals/dependences.md.
#pragma once

#include "replay/analyses/explain/inquest/trail.h"
#include "replay/protocol/dependence_protocol.h"

#include <set>

namespace stopline::replay {

/// Joins the graphs of the ranks' records. Chains lead from one record to the next: through messages, to
/// distant writers, and through code that cannot be recorded. The inquest owns the graph of its symptom.
class DependenceGraph {
  public:
    /// A source line, with the rank of its nearest execution.
    struct Node {
        explain::Step step;
        dependences::Path path;
        dependences::Place stored = {}; ///< It is set if the step lacks its value.
        bool onlyCopies = false;
    };
    /// A chain of one value, back to the statement that has computed it.
    struct Bridge {
        Trail trail;
        dependences::Path path; ///< The path of its first link.
        seek::Spot user = {};   ///< The statement that has computed with the value.
    };

    explicit DependenceGraph(Inquest& inquest) : m_inquest(inquest) {}

    /// Returns the graph of Inquest::symptomValues, which is built on demand.
    static Task<DependenceGraph*> ofSymptom(Inquest& inquest);

    /// Returns the nodes with the best path first.
    [[nodiscard]] std::vector<Node> nodes() const;
    [[nodiscard]] const std::vector<Bridge>& bridges() const { return m_bridges; }
    /// Returns null if the graph lacks that line.
    [[nodiscard]] const Node* nodeAt(const SourceLocation& location) const;
    /// Returns the lead on the nearest abnormal value. `subject` begins its claim.
    [[nodiscard]] std::optional<explain::Verdict> abnormality(const QString& subject) const;
    /// Adds the statements of a path as effects.
    void addPath(explain::Verdict& verdict, const dependences::Path& path) const;
    /// Looks up the value that a node has stored.
    Task<Node> withValue(Node node);

  private:
    struct Open {
        RankId rank;
        dependences::Source source;
        std::optional<OriginChoice> choice = {}; ///< If it is set, it replaces the source's place.
    };
    /// The last link of a bridge, whose operands are still to be followed.
    struct End {
        Trail trail;
        dependences::Path path;
    };

    /// It ends at the first abnormal value, or when its part of the time budget is used up.
    Task<> build();
    /// Returns the path of its operands.
    dependences::Path add(const Node& node);
    void open(const Open& value);
    void openOperands(const End& end);
    Task<OriginChoice> choiceAt(RankId rank, dependences::Place place);
    Task<> follow(Open value);
    Task<> sweep(RankId rank, std::vector<End> ends);

    Inquest& m_inquest;
    std::vector<Node> m_nodes{1}; ///< The first one stands for the symptom.
    std::map<std::pair<QString, int>, std::uint32_t> m_numbers;
    std::vector<Open> m_open;
    std::map<RankId, std::vector<End>> m_ends;
    std::vector<Bridge> m_bridges;
    /// It is indexed by reader and user.
    std::map<std::tuple<dependences::Source::Why, seek::Address, seek::Address>, int> m_opened;
    std::map<std::pair<RankId, std::uint32_t>, int> m_reached; ///< The bridges that have ended at each node.
    std::set<RankId> m_unrecordable;
    bool m_isAbnormal = false; ///< It is true if the end of the last bridge is abnormal.
};

} // namespace stopline::replay
