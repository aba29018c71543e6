// Calls the libxml2 that libvirt has loaded. Its file name differs between distributions, so a program that linked it would start
// only on some of them.

#include <libxml/parser.h>
#include <libxml/xpath.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>

#include "CLibvirt.h"
#include "loader.h"

static void initialize(void) { LOADED(xmlInitParser)(); }

xmlDoc *parseXML(const char *text, int size) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    if (libvirtLoadingError()) return NULL;
    pthread_once(&once, initialize);
    return LOADED(xmlReadMemory)(text, size, NULL, "UTF-8", XML_PARSE_NOERROR | XML_PARSE_NOWARNING | XML_PARSE_NONET);
}

char *serializeXML(xmlDoc *document) {
    xmlChar *text = NULL;
    int size = 0;
    LOADED(xmlDocDumpMemoryEnc)(document, &text, &size, "UTF-8");
    return (char *)text;
}

void freeXMLDocument(xmlDoc *document) { LOADED(xmlFreeDoc)(document); }

xmlNode *rootXMLNode(xmlDoc *document) { return LOADED(xmlDocGetRootElement)(document); }

xmlNode **selectXMLNodes(xmlNode *node, const char *path, int *count) {
    *count = 0;
    xmlXPathContext *context = LOADED(xmlXPathNewContext)(node->doc);
    if (!context) return NULL;
    xmlXPathObject *result = LOADED(xmlXPathNodeEval)(node, BAD_CAST path, context);
    const xmlNodeSet *set = result ? result->nodesetval : NULL;
    xmlNode **nodes = xmlXPathNodeSetIsEmpty(set) ? NULL : calloc((size_t)set->nodeNr, sizeof *nodes);
    if (nodes) {
        *count = set->nodeNr;
        memcpy(nodes, set->nodeTab, (size_t)set->nodeNr * sizeof *nodes);
    }
    LOADED(xmlXPathFreeObject)(result);
    LOADED(xmlXPathFreeContext)(context);
    return nodes;
}

char *textOfXMLNode(xmlNode *node) { return (char *)LOADED(xmlNodeGetContent)(node); }

void setXMLAttribute(xmlNode *node, const char *name, const char *value) { LOADED(xmlSetProp)(node, BAD_CAST name, BAD_CAST value); }

void appendXMLText(xmlNode *node, const char *text) { LOADED(xmlNodeAddContent)(node, BAD_CAST text); }

void unlinkXMLNode(xmlNode *node) { LOADED(xmlUnlinkNode)(node); }

void freeXMLNode(xmlNode *node) { LOADED(xmlFreeNode)(node); }
