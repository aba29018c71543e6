// The part of libxml2 that XMLReader uses. Its own headers would need a search path in every module that imports this one.
// The caller frees each returned string and array with free().

struct _xmlDoc;
struct _xmlNode;

/// Returns NULL if the text is not XML, or if libvirt is not installed.
struct _xmlDoc *parseXML(const char *text, int size);
char *serializeXML(struct _xmlDoc *document);
void freeXMLDocument(struct _xmlDoc *document);

struct _xmlNode *rootXMLNode(struct _xmlDoc *document);
/// Returns the nodes that an XPath expression selects, and stores their number in `count`.
struct _xmlNode **selectXMLNodes(struct _xmlNode *node, const char *path, int *count);
char *textOfXMLNode(struct _xmlNode *node);
void setXMLAttribute(struct _xmlNode *node, const char *name, const char *value);
void appendXMLText(struct _xmlNode *node, const char *text);
void unlinkXMLNode(struct _xmlNode *node);
void freeXMLNode(struct _xmlNode *node);
